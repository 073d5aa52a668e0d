import { expect, it } from "vitest";
import { setPageHidden } from "../src/page-visibility.ts";
import { videoRates } from "../src/video-rates.ts";
import type { Person } from "./person.ts";
import { setStage } from "./stage.ts";

const stage = setStage();

it.each(["camera", "screen"])("Firefox puts its %s on standby while nobody watches, and wakes it", async (source) => {
  const [ada, ben] = (await stage.meet("firefox", "chromium")) as [Person, Person];
  const rates = (who: Person) => videoRates(() => who.page.evaluate(() => window.videoInstrument.stats()));
  const frames = async () =>
    (await ada.page.evaluate(() => window.videoInstrument.stats())).sent.reduce((sum, { frames }) => sum + frames, 0);
  const patience = { timeout: 60_000, interval: 50 };
  await ada.click(source);
  await ben.sees(ada);

  await ben.page.evaluate(setPageHidden, true);
  const maxBitrates = () =>
    ada.page.evaluate(() =>
      window.instrument.connections
        .flatMap((connection) => connection.getSenders())
        .filter(({ track }) => track?.kind === "video")
        .flatMap((sender) => sender.getParameters().encodings)
        .flatMap(({ active, maxBitrate }) => (active ? [maxBitrate] : [])),
    );
  await expect.poll(maxBitrates, patience).toEqual([30_000]);
  await expect.poll(async () => (await rates(ada)).sent, patience).toBeLessThan(50);

  await ben.page.evaluate(setPageHidden, false);
  await ben.sees(ada);
  await expect.poll(maxBitrates, patience).not.toContain(30_000);
  // The source has ten frames a second.
  const framesInTwoSeconds = async () => {
    const before = await frames();
    await rates(ada);
    return (await frames()) - before;
  };
  await expect.poll(framesInTwoSeconds, patience).toBeGreaterThan(12);
});
