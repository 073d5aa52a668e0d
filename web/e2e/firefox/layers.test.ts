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
  // Two frames a second, where one layer has ten.
  const isOnStandby = async () => {
    const before = await frames();
    const { sent, widths } = await rates(ada);
    return sent < 50 && widths.length === 1 && (await frames()) - before <= 6;
  };
  await expect.poll(isOnStandby, patience).toBe(true);

  await ben.page.evaluate(setPageHidden, false);
  await ben.sees(ada);
  await expect.poll(isOnStandby, patience).toBe(false);
});
