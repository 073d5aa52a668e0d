import { loadFirstTime } from "../src/first-load.ts";
import { test } from "../src/fixtures.ts";

const RUNS = 3;
/** Lighthouse's "slow 4G": 1.6 Mbit/s down, with a round trip of 150 ms. */
const SLOW_4G = { offline: false, latency: 150, downloadThroughput: 1_600_000 / 8, uploadThroughput: 750_000 / 8 };

for (const locale of ["en-GB", "zh-CN"]) {
  test(`transfer and time until Join can be pressed, ${locale}`, async ({ browser, server, room }) => {
    const runs = [];
    for (let i = 0; i < RUNS; i++) {
      const page = await browser.newPage({ locale, viewport: { width: 390, height: 844 } });
      const devtools = await page.context().newCDPSession(page);
      await devtools.send("Network.enable");
      await devtools.send("Network.emulateNetworkConditions", SLOW_4G);
      const load = await loadFirstTime(page, `${server.url}/r/${room}`);
      const all = await page.evaluate(() =>
        (performance.getEntriesByType("resource") as PerformanceResourceTiming[]).map(
          ({ transferSize, responseEnd }) => ({ transferSize, responseEnd }),
        ),
      );
      runs.push({
        ...load,
        total: all.reduce((sum, { transferSize }) => sum + transferSize, 0),
        idle: Math.max(...all.map(({ responseEnd }) => responseEnd)),
      });
      await page.close();
    }
    const { time, bytes, files, total, idle } = runs.sort((a, b) => a.time - b.time)[Math.floor(RUNS / 2)]!;
    console.log(
      `first load, ${locale}: ${(bytes / 1000).toFixed(0)} kB and ${time.toFixed(0)} ms until Join (median of ${RUNS}); with prefetching ${(total / 1000).toFixed(0)} kB after ${idle.toFixed(0)} ms`,
    );
    console.log(
      Object.entries(files)
        .map(([path, size]) => `  ${(size / 1000).toFixed(1).padStart(6)} kB  ${path}`)
        .join("\n"),
    );
  });
}
