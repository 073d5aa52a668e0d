import { setTimeout as sleep } from "node:timers/promises";
import { DESKTOP_USER_AGENT } from "../src/android.ts";
import { expect, test } from "../src/fixtures.ts";
import { processorSeconds } from "../src/processor-time.ts";

/** Together they are shorter than the 30 s for which a page counts as audible, so that none is frozen. */
const SETTLE_MS = 6_000;
const MEASURE_MS = 20_000;
const ROUNDS = [1, 2];

for (const round of ROUNDS) {
  for (const [platform, userAgent] of [
    ["a computer", DESKTOP_USER_AGENT],
    ["Android", undefined],
  ] as const) {
    test(`CPU time of a hidden page on ${platform}, round ${round}`, async ({ person, phone, room }) => {
      const device = await phone(userAgent);
      const ada = await person("Ada", { phone: device });
      await ada.enter(room);
      await device.lock(ada.page);
      await sleep(SETTLE_MS);
      const before = processorSeconds();
      await sleep(MEASURE_MS);
      const share = (processorSeconds() - before) / (MEASURE_MS / 1000);
      console.log(`${platform}: ${(100 * share).toFixed(1)} % of a core`);
      expect(await ada.page.evaluate(() => document.visibilityState)).toBe("hidden");
    });
  }
}
