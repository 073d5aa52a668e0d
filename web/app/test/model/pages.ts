// The entry point of the pages that web/e2e/model runs.
import type { OpenPage } from "../../../e2e/model/page";
import { openApp } from "./app-page.svelte";
import { openElementPage, openElementPageWith } from "./element-page";
import { newClient, openLibraryPage } from "./library-page";
import { openReactPage } from "./react-page";

const openPage: OpenPage = (kind, token, fetchToken) => {
  switch (kind) {
    case "app":
      return openApp(token);
    case "element":
      return openElementPage(fetchToken);
    case "element with client":
      return openElementPageWith(newClient(fetchToken), fetchToken);
    case "react":
      return openReactPage(fetchToken);
    case "library":
      return openLibraryPage(newClient(fetchToken));
  }
};
Object.assign(globalThis, { openPage });
