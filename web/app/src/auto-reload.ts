import type { App } from "./state/app.svelte";

const key = "hubbub.renewed";
/** The delay between server probes, and the minimum time between reloads. */
const retryDelayMs = 4_000;
const minReloadIntervalMs = 60_000;

/**
 * Reports a lazy chunk that failed to load, after a server upgrade or during a network outage. Once the server responds,
 * it reloads the page, unless that would interrupt a room or call or lose a draft. See
 * https://vite.dev/guide/build#load-error-handling
 */
export function reloadWhenOutdated({ calls, navigation, page }: App): void {
  let waiting = false;
  window.addEventListener("vite:preloadError", async () => {
    if (waiting) return;
    waiting = true;
    let html = await fetchPage();
    const reported = html === undefined;
    if (reported) page.toasts.show(page.language.t.app.loadFailed);
    while (html === undefined) {
      await new Promise((resolve) => setTimeout(resolve, retryDelayMs));
      html = await fetchPage();
    }
    waiting = false;
    const hasDraft = [...document.querySelectorAll("textarea")].some(({ value }) => value.trim() !== "");
    if (!hasDraft && !navigation.session && !calls.busy && mayReload()) return location.reload();
    const upgraded = !html.includes(document.querySelector("script[type=module]")?.getAttribute("src") ?? "");
    if (upgraded) page.toasts.show(page.language.t.home.outdated);
    else if (!reported) page.toasts.show(page.language.t.app.loadFailed);
  });
}

/** Returns the server's current page, or undefined if it does not respond. */
async function fetchPage(): Promise<string | undefined> {
  try {
    const response = await fetch("/", { cache: "no-store" });
    return response.ok ? await response.text() : undefined;
  } catch {
    return undefined;
  }
}

/** Prevents a reload loop if the new version lacks the chunk too. */
function mayReload(): boolean {
  try {
    if (Date.now() - Number(sessionStorage.getItem(key)) < minReloadIntervalMs) return false;
    sessionStorage.setItem(key, String(Date.now()));
    return true;
  } catch {
    return false;
  }
}
