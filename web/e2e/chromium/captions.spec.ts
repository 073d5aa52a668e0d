import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { expectAccessible } from "../src/accessible.ts";
import { control } from "../src/controls.ts";
import { expect, test as base } from "../src/fixtures.ts";
import { ask, House } from "../src/house.ts";
import { createListenLink } from "../src/listen-link.ts";
import { newRoomKey } from "../src/room-key.ts";
import { dictate } from "../src/speech.ts";

/** A speech-to-text service that numbers the utterances, or fails with `status`. */
interface Engine {
  url: string;
  status: number;
  /** The last request, without its audio. */
  request: string;
}

const test = base.extend<{ engine: Engine }>({
  engine: async ({}, use) => {
    let count = 0;
    const service = createServer((request, response) => {
      void text(request).then(
        (body) => {
          engine.request = body.slice(0, body.indexOf("RIFF"));
          response
            .writeHead(engine.status)
            .end(JSON.stringify({ text: `Marmalade number ${++count}, <b>please</b>.` }));
        },
        () => response.destroy(),
      );
    }).listen(0, "127.0.0.1");
    await once(service, "listening");
    const engine = { url: `http://127.0.0.1:${(service.address() as AddressInfo).port}`, status: 200, request: "" };
    await use(engine);
    service.close();
  },
  serverOptions: async ({ engine }, use) => use({ flags: ["--limits=off", `--transcribe-url=${engine.url}`] }),
});

test("captions name the speaker, everyone is notified, and a recording gets a transcript", async ({
  person,
  server,
  engine,
}) => {
  const viewport = { width: 1280, height: 800 };
  const [ada, ben] = [await person("Ada", { viewport }), await person("Ben", { viewport })];
  const house = new House(server);
  await house.settle(ada);
  await ask(ada.page, [["make_room", { name: "den" }]]);
  await dictate(ada.page);
  await ada.page.goto(`${server.url}/r/den`);
  await house.settle(ben, "/r/den");
  await ben.get("join-voice").click();
  await ben.expectConnected();
  await ben.use("mute");
  await control(ben, "captions-toggle");
  await expect(ada.get("inside-transcribing")).toBeVisible();
  await ada.get("join-voice").click();
  await expect(ada.get("room-transcribing")).toBeVisible();
  await expect(ada.get("toast").filter({ hasText: "Live captions are on" })).toBeVisible();

  await control(ada, "record-room");
  await ada.get("record-transcript").check();
  await ada.get("confirm").click();
  await expect(ben.get("toast").filter({ hasText: "It will also be transcribed" })).toBeVisible();
  await expect(ben.get("caption").first()).toHaveText(/^Ada Marmalade number \d, <b>please<\/b>\.$/u);
  await expect(ada.get("captions")).toHaveCount(0);
  await expectAccessible(ben.page);

  await test.step("the newest caption stays in view after the window narrows", async () => {
    const log = ben.get("captions").getByRole("log");
    // Makes the lines grow with the resize, as long ones do when they wrap.
    await ben.page.evaluate(async () =>
      document.adoptedStyleSheets.push(await new CSSStyleSheet().replace("[data-testid=caption] { min-height: 6vh }")),
    );
    await ben.page.setViewportSize({ width: 390, height: 1400 });
    const shown = await ben.get("caption").count();
    await expect(ben.get("caption").nth(shown)).toBeAttached();
    await expect.poll(() => log.evaluate((box) => box.scrollHeight - box.scrollTop - box.clientHeight)).toBeLessThan(2);
    await ben.page.setViewportSize(viewport);
  });

  await test.step("the settings page keeps the captions in view", async () => {
    await ben.get("caption-settings").click();
    await expect(ben.page.getByRole("dialog").getByTestId("caption").last()).toBeInViewport();
    await ben.page.keyboard.press("Escape");
  });

  await test.step("the choice survives a reload, and a failing service is reported", async () => {
    await ben.page.reload();
    await expect(ben.get("caption-gap")).toHaveAttribute("data-cause", "disconnected");
    await expect(ben.get("caption").first()).toContainText("Ada");
    engine.status = 401;
    await expect(ben.get("caption-problem")).toContainText("Some captions are missing");
    await expect(ben.get("caption-gap").last()).toContainText(/^Ada \[Caption missing/u);
    engine.status = 200;
    await control(ben, "captions-toggle");
    await expect(ada.get("toast").filter({ hasText: "Live captions are on" })).toHaveCount(0);
    await expect(ada.get("room-transcribing"), "the recording is still transcribed").toBeVisible();
  });

  await test.step("search opens the transcript, and a line plays from its start", async () => {
    await control(ada, "record-room");
    await expect(ada.get("room-transcribing")).toHaveCount(0);
    for (const one of [ada, ben]) await one.get("leave").click();
    await expect(ben.get("show-transcript")).toBeVisible();
    await ben.get("search").fill("marmalade");
    await expect(ben.get("found-spoken")).toContainText("Ada Marmalade");
    await ben.get("search-result").click();
    const lines = ben.get("transcript-line");
    await expect(lines.first()).toHaveAttribute("aria-current", "true");
    await expectAccessible(ben.page);
    await lines.nth(1).click();
    await expect(lines.nth(1)).toHaveAttribute("aria-current", "true");
    await expect(ben.get("play-recording")).toHaveAttribute("data-playing", "true");
  });

  await test.step("the browser's own parser reads the WebVTT file", async () => {
    const speakers = await ben.page.evaluate(
      async (src) => {
        const track = Object.assign(document.createElement("track"), { src: src! });
        document.createElement("video").append(track);
        track.track.mode = "hidden";
        await new Promise((resolve) => track.addEventListener("load", resolve));
        return [...track.track.cues!].map((cue) => (cue as VTTCue).getCueAsHTML().querySelector("span")!.title);
      },
      await ben.get("download-vtt").getAttribute("href"),
    );
    expect(speakers).toEqual(Array(await ben.get("transcript-line").count()).fill("Ada"));
  });
});

test("the listen page has captions, in the language of the room or the speaker", async ({ person, room, engine }) => {
  const [ada, cem] = [await person("Ada"), await person("Cem")];
  await dictate(ada.page);
  await ada.page.goto(`${ada.origin}/r/${room}`);
  await ada.join();
  await cem.page.goto(await createListenLink(ada));
  await ada.page.keyboard.press("Escape");
  await cem.get("listen-captions-toggle").click();
  await expect(ada.get("room-transcribing")).toBeVisible();
  await expect(cem.get("listen-caption-pending")).toContainText("Speaker 1");
  await expect(cem.get("listen-captions")).toContainText(/Speaker 1 Marmalade number \d+, <b>please<\/b>/u);
  await expectAccessible(cem.page);

  await control(ada, "more-settings");
  await ada.get("settings-captions").click();
  await ada.get("room-caption-language").selectOption("fr-FR");
  await ada.get("room-vocabulary").fill("Quokka");
  await ada.get("save-captions").click();
  await expect.poll(() => engine.request).toMatch(/name="language"\s+fr\s/u);
  await expect.poll(() => engine.request).toContain("Quokka");
  await ada.get("spoken-language").selectOption("de-DE");
  await expect.poll(() => engine.request).toMatch(/name="language"\s+de\s/u);
  await expectAccessible(ada.page);
  await ada.page.keyboard.press("Escape");

  await cem.page.reload();
  await expect(cem.get("listen-caption-note")).toContainText("Press Play");
  await expect(ada.get("room-broadcast")).toContainText("0 listening"); // a reader would count
});

/** Runs in the page. Language packs need a download, so this recognizer hears the same words for as long as it runs. */
function stubRecognition(): void {
  class Recognition {
    static available = async () => "available";
    onresult?: (event: object) => void;
    onend?: () => void;
    #timer = 0;
    #local = false;
    set processLocally(local: boolean) {
      this.#local = local;
    }
    start(track: MediaStreamTrack): void {
      const transcript = this.#local && track.kind === "audio" ? "heard on the device" : "sent to a cloud";
      document.body.dataset["recognizing"] = "yes";
      this.#timer = window.setInterval(
        () => this.onresult?.({ resultIndex: 0, results: [Object.assign([{ transcript }], { isFinal: true })] }),
        500,
      );
    }
    stop(): void {
      clearInterval(this.#timer);
      document.body.dataset["recognizing"] = "no";
      this.onend?.();
    }
  }
  Object.assign(window, { SpeechRecognition: Recognition });
}

test("in an encrypted room, speakers caption themselves and the server sees no text", async ({ person, room }) => {
  const [ada, ben, key] = [await person("Ada"), await person("Ben"), newRoomKey()];
  const frames: string[] = [];
  ada.page.on("websocket", (socket) => socket.on("framesent", ({ payload }) => frames.push(String(payload))));
  await ada.page.addInitScript(stubRecognition);
  for (const one of [ada, ben]) await one.enter(room, "talk", key);
  await control(ben, "captions-toggle");
  await expect(ada.get("own-captions")).toContainText("Someone turned on captions");
  await expect(ada.get("room-transcribing")).toHaveCount(0);
  await expectAccessible(ada.page);
  await ada.get("caption-self").click();
  await expect(ben.get("caption")).toHaveText("Ada heard on the device");
  expect(frames.join()).toContain("send_caption");
  expect(frames.join()).not.toContain("heard");

  const body = ada.page.locator("body");
  await ada.use("mute");
  await expect(body).toHaveAttribute("data-recognizing", "no");
  await ada.use("mute");
  await expect(body).toHaveAttribute("data-recognizing", "yes");
  await control(ben, "captions-toggle");
  await expect(body).toHaveAttribute("data-recognizing", "no");
});

test("a call is captioned on the speaker's device, and the reader learns when it is not", async ({ person }) => {
  const [ada, ben] = [await person("Adair"), await person("Benno")];
  const frames: string[] = [];
  ada.page.on("websocket", (socket) => socket.on("framesent", ({ payload }) => frames.push(String(payload))));
  await ada.page.addInitScript(stubRecognition);
  await ben.page.addInitScript(() => Object.assign(window, { SpeechRecognition: undefined }));
  for (const one of [ben, ada]) await one.beOnline();
  await ada.call(ben);
  await ben.accept();
  await Promise.all([ada.expectInCall(ben), ben.expectInCall(ada)]);

  await control(ben, "captions-toggle");
  await expect(ben.get("caption-problem")).toContainText("Waiting for Adair");
  await expect(ben.get("caption-gap")).toContainText("Adair [Speech not captioned]");
  await expect(ada.get("own-captions")).toContainText("Benno turned on captions");
  await expectAccessible(ben.page);
  await ada.get("caption-language").selectOption("de-DE");
  await ada.get("caption-self").click();
  await expect(ben.get("caption")).toHaveText("Adair heard on the device");
  await expect(ben.get("caption").locator("[lang]")).toHaveAttribute("lang", "de-DE");
  await expect(ben.get("caption-problem")).toBeEmpty();
  expect(frames.join()).toContain("send_caption");
  expect(frames.join()).not.toContain("heard");

  await ada.use("mute");
  await expect(ada.page.locator("body")).toHaveAttribute("data-recognizing", "no");
  await control(ada, "captions-toggle");
  await expect(ada.get("caption-problem")).toContainText("Benno’s browser can’t caption");
  await expect(ben.get("own-captions")).toContainText("this browser can’t caption your speech");
});

test("a guest who may not turn on server captions is notified until a member does", async ({ person, server }) => {
  const [ada, ben] = [await person("Ada"), await person("Ben")];
  await new House(server).settle(ada, "/r/porch");
  await ask(ada.page, [["change_server", { transcription: "members" }]]);
  await ada.get("join-voice").click();
  await ben.page.goto(`${server.url}/r/porch`);
  await ben.join();
  await control(ben, "captions-toggle");
  await expect(ben.get("caption-problem")).toContainText("you don’t have permission");
  await control(ada, "captions-toggle");
  await expect(ben.get("caption-problem")).toBeEmpty();
});
