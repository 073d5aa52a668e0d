import { expect, it } from "vitest";
import { videoRates } from "../src/video-rates.ts";
import type { Person } from "./person.ts";
import { setStage } from "./stage.ts";

const stage = setStage();
const patience = { timeout: 20_000, interval: 50 };

const stats = (who: Person) => who.page.evaluate(() => window.videoInstrument.stats());

/** Waits until no frame is encoded for two seconds. Firefox would repeat one every second. */
async function sendsNothing(who: Person): Promise<void> {
  const frames = async () => (await stats(who)).sent.reduce((sum, { frames }) => sum + frames, 0);
  const framesInTwoSeconds = async () => {
    const before = await frames();
    await videoRates(() => stats(who));
    return (await frames()) - before;
  };
  await expect.poll(framesInTwoSeconds, patience).toBe(0);
}

it.each(["firefox", "chromium"] as const)("%s sends nothing of a stopped video, and starts it again", async (kind) => {
  const [ada, ben] = (await stage.meet(kind, "chromium")) as [Person, Person];
  await ada.click("camera");
  await ada.click("screen");
  await ben.sees(ada, ada);

  await ada.click("camera");
  await ada.page.evaluate(() => window.videoInstrument.endScreen());
  await sendsNothing(ada);
  // Firefox does not deliver a script's `ended` event, so the app still shows the share.
  if (kind === "firefox") await ada.click("screen");

  await ada.click("camera");
  await ada.click("screen");
  await ben.sees(ada, ada);
});

it("Firefox does not begin a share with the last frame of the one before", async () => {
  const [ada, ben] = (await stage.meet("firefox", "chromium")) as [Person, Person];
  await ada.click("screen");
  await ben.sees(ada);
  await ada.click("screen");
  await ada.page.evaluate(() => {
    // A source that never has a frame.
    const { track } = new RTCPeerConnection().addTransceiver("video").receiver;
    navigator.mediaDevices.getDisplayMedia = () => Promise.resolve(new MediaStream([track]));
  });
  await sendsNothing(ada);

  const decoded = async () => (await stats(ben)).received.framesDecoded;
  const before = await decoded();
  await ada.click("screen");
  await expect.poll(decoded, patience).toBeGreaterThan(before + 1);
  const brightest = () =>
    ben.page.evaluate(() => {
      const context = new OffscreenCanvas(8, 8).getContext("2d")!;
      const videos = [...document.querySelectorAll("video")].filter(({ videoWidth }) => videoWidth > 0);
      if (videos.length === 0) return Infinity;
      for (const video of videos) context.drawImage(video, 0, 0, 8, 8);
      return Math.max(...context.getImageData(0, 0, 8, 8).data.filter((_, i) => i % 4 !== 3));
    });
  await expect.poll(brightest, patience).toBeLessThan(30);
});
