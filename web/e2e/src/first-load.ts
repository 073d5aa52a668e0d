import type { Page } from "@playwright/test";

export interface FirstLoad {
  /** Milliseconds from the start of navigation until the Join button exists. */
  readonly time: number;
  /** Transferred bytes, headers included, of the requests that had begun by then, and of all fonts. */
  readonly bytes: number;
  /** The same by path. */
  readonly files: Record<string, number>;
}

/** Opens a room's link with an empty cache, and reports what the browser needs before the user can press Join. */
export async function loadFirstTime(page: Page, url: string): Promise<FirstLoad> {
  await page.addInitScript(() => {
    new MutationObserver((_, observer) => {
      if (!document.querySelector("[data-testid=join]")) return;
      performance.mark("join");
      observer.disconnect();
    }).observe(document, { childList: true, subtree: true });
  });
  await page.goto(url);
  await page.getByTestId("join").waitFor();
  await page.waitForLoadState("networkidle");
  return page.evaluate(async () => {
    await document.fonts.ready;
    const time = performance.getEntriesByName("join")[0]!.startTime;
    const requests = [
      ...performance.getEntriesByType("navigation"),
      ...performance.getEntriesByType("resource"),
    ] as PerformanceResourceTiming[];
    const needed = requests.filter(({ name, startTime }) => startTime <= time || name.endsWith(".woff2"));
    const files = Object.fromEntries(needed.map(({ name, transferSize }) => [new URL(name).pathname, transferSize]));
    return { time, bytes: needed.reduce((sum, { transferSize }) => sum + transferSize, 0), files };
  });
}
