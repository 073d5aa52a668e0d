import { hydrateRoot } from "react-dom/client";
import { App } from "./app";

const main = document.querySelector("main")!;
hydrateRoot(main, <App {...JSON.parse(decodeURIComponent(main.dataset.props!))} />);
