import { expect, test } from "../src/fixtures.ts";
import { distances, makeFlashes, median, playOneself, watchFlashes } from "../src/flashes.ts";

const SECONDS = 27;

for (const crossed of [false, true])
  test(`audio/video offset at the receiver${crossed ? ", in slots of different index" : ""}`, async ({
    sdkPerson,
    room,
  }) => {
    test.setTimeout(180_000);
    const [ada, ben] = [await sdkPerson("Ada"), await sdkPerson("Ben")];
    await ben.page.evaluate(makeFlashes);
    // Baseline: the offset caused by capture, playback and measurement, without a network.
    await ben.page.evaluate(playOneself);
    const { beeps, flashes } = await watchFlashes(ben.page, SECONDS / 2);
    const own = median(distances(beeps, flashes));
    await ben.page.evaluate(() => document.querySelectorAll("audio, video").forEach((element) => element.remove()));

    // Cleo's camera takes the first video slot, and Ben's voice the only audio slot.
    await ada.join(room, { slots: 1, video: crossed ? 2 : 1 });
    if (crossed) {
      const cleo = await sdkPerson("Cleo");
      await cleo.join(room, { slots: 1, video: 0, muted: true });
      await cleo.camera(true);
      await expect.poll(() => ada.seen()).toEqual([cleo.picture]);
    }
    await ben.join(room, { slots: 1, video: 1 });
    await ben.camera(true);
    await expect.poll(async () => (await ada.videoStats()).received.framesDecoded).toBeGreaterThan(20);
    if (crossed) {
      await expect(ada.page.locator("video")).toHaveCount(2);
      await ada.page.evaluate(() => document.querySelector("video")!.remove());
    }
    const seen = await watchFlashes(ada.page, SECONDS);
    const offsets = distances(seen.beeps, seen.flashes)
      .map((offset) => offset - own)
      .sort((a, b) => a - b);
    const quantile = (q: number) => offsets[Math.floor(q * (offsets.length - 1))]!.toFixed(0);
    console.log(
      `video lags audio by ${median(offsets).toFixed(0)} ms (median of ${offsets.length}, p10 ${quantile(0.1)} ms, p90 ${quantile(0.9)} ms; ` +
        `the sender's baseline of ${own.toFixed(0)} ms is subtracted)`,
    );
  });
