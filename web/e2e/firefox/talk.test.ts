import { describe, expect, it } from "vitest";
import { BLOCK_WEBRTC } from "../src/block-webrtc.ts";
import { setStage } from "./stage.ts";

// Browser launches and page loads dominate the run time, so the tests share one file and reuse their pages for many
// steps.
const { meet, meetWith, meetEncrypted, meetEncryptedWith } = setStage();

describe("Firefox", () => {
  it("Firefox and Chromium users hear exactly the other unmuted participants", async () => {
    const [ada, ben, cleo] = await meet("firefox", "chromium", "firefox");
    await ada!.hears(ben!, cleo!);
    await ben!.hears(ada!, cleo!);
    await cleo!.hears(ada!, ben!);

    await cleo!.click("mute");
    await ben!.seesTile(cleo!, "data-muted", "true");
    await ada!.hears(ben!);
    await ben!.hears(ada!);
    await cleo!.hears(ada!, ben!);
    await cleo!.getsMergedSound(ada!, ben!);
    await cleo!.click("mute");
    await ada!.hears(ben!, cleo!);
    await ben!.hears(ada!, cleo!);
  });

  it("exchanges end-to-end encrypted audio, video and chat with Chromium", async () => {
    const [ada, ben] = await meetEncrypted("firefox", "chromium");
    await ada!.hears(ben!);
    await ben!.hears(ada!);
    await ada!.say("sealed");
    await ben!.openChat();
    await ben!.reads("chat-message", "sealed");
    await ada!.click("mute");
    await ada!.getsMergedSound(ben!);
    await ada!.hears(ben!);
    await ada!.click("camera");
    await ben!.click("camera");
    await ada!.sees(ben!);
    await ben!.sees(ada!);
  });

  it.each([
    ["a room", meetWith],
    ["an encrypted room", meetEncryptedWith],
  ])("has voice over a WebSocket in %s", async (_, meetBehind) => {
    const [ada, ben] = await meetBehind(BLOCK_WEBRTC, "firefox", "chromium");
    ada!.expected = /ICE failed/;
    await ada!.hears(ben!);
    await ben!.hears(ada!);
    await ada!.seesTile(ben!, "data-speaking", "true");
    await ada!.click("mute");
    await ben!.hears();
    await ada!.hears(ben!);
    await ada!.click("mute");
    await ben!.hears(ada!);
  });

  it("encrypts on a new connection after its first workers did not start", async () => {
    const failTwice = `{
      let attempts = 0;
      window.Worker = class extends Worker {
        constructor(url, options) {
          const fails = attempts++ < 2;
          super(fails ? URL.createObjectURL(new Blob([], { type: "text/javascript" })) : url, options);
          if (fails) setTimeout(() => this.dispatchEvent(new Event("error")), 1000);
        }
      };
    }`;
    const [ada, ben] = await meetEncryptedWith(failTwice, "firefox", "chromium");
    await ada!.click("camera");
    await ada!.hears(ben!);
    await ben!.hears(ada!);
    await ben!.sees(ada!);
  });

  it("exchanges video, audio and chat with Chromium", async () => {
    const [ada, ben] = await meet("firefox", "chromium");
    await ada!.seesTile(ben!, "data-speaking", "true");
    await ben!.page.evaluate(() => window.instrument.setTalking(false));
    await ada!.seesTile(ben!, "data-speaking", "false");
    await ben!.page.evaluate(() => window.instrument.setTalking(true));

    await ada!.say("hello from the other side");
    await ben!.openChat();
    await ben!.reads("chat-message", "hello from the other side");
    await ben!.say("/w Ada psst");
    await ada!.reads("whisper-message", "psst");

    await ada!.click("camera");
    await ben!.sees(ada!);
    await ben!.click("camera");
    await ada!.sees(ben!);
    await ben!.sees(ada!);
    await ada!.hears(ben!);
    await ben!.hears(ada!);
    await ada!.click("camera");
    await ben!.sees();
    await ben!.hears(ada!);
    await ada!.click("camera");
    await ben!.sees(ada!);
    await ada!.click("camera");
    await ben!.click("camera");

    // Strong noise suppression removes hiss.
    const loudest = (seconds: number) =>
      expect.poll(() => ben!.page.evaluate((seconds) => window.instrument.loudest(seconds), seconds), {
        timeout: 120_000,
      });
    await ada!.page.evaluate(() => window.instrument.setHissing(true));
    await ada!.click("settings");
    await ada!.click("settings-noise-strong");
    await loudest(4).toBeLessThan(-55);
    await ada!.click("settings-noise-light");
    await loudest(0.5).toBeGreaterThan(-35);
    await ada!.page.evaluate(() => window.instrument.setHissing(false));
    await ben!.hears(ada!);
  });
});
