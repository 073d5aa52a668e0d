// The entry point of the pages that web/e2e/model runs.
import type { OpenPage } from "../../../e2e/model/page";
import { openApp } from "./app-page.svelte";
import { openLibraryPage } from "./library-page";

const openPage: OpenPage = (kind, token, fetchToken) => (kind === "app" ? openApp(token) : openLibraryPage(fetchToken));
Object.assign(globalThis, { openPage });
