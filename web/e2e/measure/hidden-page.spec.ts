import { setTimeout as sleep } from "node:timers/promises";
import { DESKTOP_USER_AGENT } from "../src/android.ts";
import { expect, test } from "../src/fixtures.ts";
import { processorSeconds } from "../src/processor-time.ts";

const SETTLE_MS = 6_000;
const MEASURE_MS = 20_000;
const ROUNDS = [1, 2];

for (const round of ROUNDS) {
  for (const [platform, options] of [
    ["a computer", { userAgent: DESKTOP_USER_AGENT }],
    ["Android", {}],
  ] as const) {
    test(`CPU time of a hidden page on ${platform}, round ${round}`, async ({ person, phone, room }) => {
      const device = await phone({ ...options, freezes: false });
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
