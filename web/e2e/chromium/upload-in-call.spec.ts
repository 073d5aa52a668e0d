import type { Conditions } from "../src/bottleneck.ts";
import { expect, test } from "../src/fixtures.ts";
import { watchFluency } from "../src/fluency.ts";

/** A home uplink with one second of bufferbloat. */
const UP: Conditions = { rate: 1_000_000, loss: 0, delay: 20, queue: 1000 };
const SECONDS = 8;

test("audio quality holds during an upload on the same slow link", async ({ sdkPerson, room }) => {
  const [ada, ben] = [await sdkPerson("Ada", { line: {}, sharesLine: true }), await sdkPerson("Ben")];
  await ada.join(room, { slots: 1 });
  await ben.join(room, { slots: 1 });
  await expect.poll(() => ben.heard()).toEqual([ada.tone]);
  ada.line!.shape({ up: UP });
  const upload = await ada.page.evaluateHandle(() =>
    window.client.files.upload(new Blob([new Uint8Array(20_000_000)]), { name: "film.bin" }),
  );
  const sent = () => upload.evaluate((upload) => upload.progress * upload.file.size);
  // An upload that saturates the link fills its queue in every interval. Machine load affects only some intervals.
  await expect(async () => {
    const before = await sent();
    const { concealedAudibly, seconds } = await watchFluency(ben, SECONDS);
    const rate = (8 * ((await sent()) - before)) / seconds;
    const { roundTrip } = await ada.page.evaluate(() => window.room.quality());
    console.log(
      `${(100 * concealedAudibly).toFixed(1)} % of audio concealed, upload ${(rate / 1000).toFixed(0)} kbit/s, round trip ${roundTrip?.toFixed(0)} ms`,
    );
    expect(concealedAudibly, "concealed audio ratio").toBeLessThan(0.1);
    expect(rate, "upload rate in bit/s").toBeGreaterThan(0.15 * UP.rate);
    expect(roundTrip, "round-trip time in ms").toBeLessThan(UP.queue / 2);
  }).toPass();
  await upload.evaluate((upload) => upload.cancel());
});
