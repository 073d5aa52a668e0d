import { Firewall } from "../src/firewall.ts";
import { expect, test } from "../src/fixtures.ts";
import { expectToHear, expectToHearEachOther } from "../src/hearing.ts";
import type { Person } from "../src/person.ts";
import { Proxy } from "../src/proxy.ts";
import { newRoomKey } from "../src/room-key.ts";
import { expectToSee } from "../src/seeing.ts";
import { Server } from "../src/server.ts";
import { Site } from "../src/site.ts";

/** Counts the messages with audio that a page sends on any media WebSocket. */
function countSent({ page }: Pick<Person, "page">): () => number {
  const HEADER = 10;
  let sent = 0;
  page.on("websocket", (socket) =>
    socket.on("framesent", ({ payload }) => void (typeof payload !== "string" && payload.length > HEADER && sent++)),
  );
  return () => sent;
}

test("voice moves to a WebSocket behind a firewall, and back when that opens", async ({ person, room, server }) => {
  const [ada, ben] = [await person("Ada"), await person("Ben")];
  const firewall = await Firewall.around(ada.page, server);
  const sent = countSent(ada);
  const loaded: string[] = [];
  ben.page.on("request", (request) => loaded.push(request.url()));
  await ben.enter(room);
  await ada.enter(room);
  await expectToHearEachOther(ada, ben);
  await expect(ada.tile(ben)).toHaveAttribute("data-speaking", "true");
  await expect(ben.tile(ada)).toHaveAttribute("data-speaking", "true");
  await expect(ada.get("banner")).toHaveCount(0);
  expect(loaded.filter((url) => url.includes("socket-peer"))).toEqual([]);

  await test.step("muted means that nothing is sent", async () => {
    await ada.get("mute").click();
    await expectToHear(ben, []);
    const before = sent();
    await expectToHear(ada, [ben.tone]);
    expect(before).toBeGreaterThan(0);
    expect(sent()).toBe(before);
    await ada.get("mute").click();
    await expectToHear(ben, [ada.tone]);
  });

  await test.step("a user's volume applies", async () => {
    for (const silent of [true, false]) {
      await ada.openMenu(ben);
      await ada.get("person-volume").press(silent ? "Home" : "End");
      await ada.page.keyboard.press("Escape");
      await expectToHear(ada, silent ? [] : [ben.tone]);
    }
  });

  await test.step("video is said to be unavailable, until WebRTC works", async () => {
    await ben.get("camera").click();
    await expect(ada.get("banner")).toContainText("Video is unavailable");
    await expect(ada.tile(ben)).toContainText("Video is unavailable");
    await expect(ben.get("banner")).toContainText("Ada can’t see your video");
    firewall.open();
    await expect(ada.get("banner")).toHaveCount(0, { timeout: 60_000 });
    await expect(ben.get("banner")).toHaveCount(0);
    await expectToSee(ada, [ben.picture]);
    await expectToHearEachOther(ada, ben);
  });

  await test.step("voice goes on when WebRTC is lost, and a camera is no longer announced", async () => {
    await ada.get("camera").click();
    await expectToSee(ben, [ada.picture]);
    firewall.close();
    await expect(ada.get("banner")).toContainText("Video is unavailable");
    await expectToHearEachOther(ada, ben);
    await expectToSee(ben, []);
  });
});

test.describe("with --websocket-voice=first", () => {
  test.use({ serverOptions: { flags: ["--websocket-voice=first", "--merge-audio-above=1"] } });

  test("a video call releases the camera that it cannot send", async ({ person, server }) => {
    const [ada, ben] = [await person("Ada C"), await person("Ben C")];
    await Firewall.around(ada.page, server);
    await ben.beOnline();
    await ada.beOnline();
    const cameras = await ada.page.evaluateHandle(() => {
      const opened: MediaStreamTrack[] = [];
      const open = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
      navigator.mediaDevices.getUserMedia = async (constraints) => {
        const stream = await open(constraints);
        opened.push(...stream.getVideoTracks());
        return stream;
      };
      return opened;
    });
    await ben.call(ada, "video");
    await ada.accept("video");
    await expectToHearEachOther(ada, ben);
    await expect(ada.page.getByText("Video is unavailable: ")).toHaveCount(1);
    await expect.poll(() => cameras.evaluate((all) => all.map(({ readyState }) => readyState))).toEqual(["ended"]);
  });

  for (const key of [undefined, newRoomKey()]) {
    const kind = key ? "an encrypted room" : "a room";
    test(`${kind} has voice whispers and screen audio over a WebSocket`, async ({
      person,
      sdkPerson,
      room,
      server,
    }) => {
      const [ada, ben, cleo] = [await person("Ada"), await person("Ben"), await sdkPerson("Cleo")];
      for (const { page } of [ada, ben]) await Firewall.around(page, server);
      await ada.enter(room, "talk", key);
      await ben.enter(room, "muted", key);
      // A browser without WebCodecs starts with WebRTC.
      await cleo.page.evaluate(() => Reflect.deleteProperty(window, "AudioEncoder"));
      await cleo.talk(false);
      await cleo.join(room, { slots: 2, ...(key && { key }) });
      await Promise.all([expectToHear(ben, [ada.tone]), expectToHear(cleo, [ada.tone])]);
      await expect.poll(() => cleo.page.evaluate(() => window.room.webSocketVoice)).toBe("unused");

      await ada.openMenu(ben);
      await ada.get("person-aside").click();
      await expect(ada.get("aside")).toHaveAttribute("data-reached", "1");
      await ada.page.keyboard.down("F9");
      await expect(ben.get("aside-heard")).toHaveAttribute("data-speaking", "true");
      await Promise.all([expectToHear(cleo, []), expectToHear(ben, [ada.tone])]);
      await ada.page.keyboard.up("F9");

      await cleo.shareScreen();
      await expectToHear(ada, [cleo.screenTone]);
    });
  }

  test("voice returns after a proxy has dropped its connections", async ({ person, room, server }) => {
    const proxy = await Proxy.start(server.port);
    const [ada, ben] = [await person("Ada", { origin: proxy.url }), await person("Ben")];
    ada.watch.allow(/WebSocket connection to|ERR_/);
    await Firewall.around(ada.page, server);
    await ada.enter(room);
    await ben.enter(room);
    await expectToHearEachOther(ada, ben);
    proxy.cut();
    await expectToHear(ben, []);
    proxy.mend();
    await expectToHearEachOther(ada, ben);
    await ada.page.close();
    await proxy.stop();
  });
});

test("a video call continues as voice", async ({ person, server }) => {
  const [ada, ben] = [await person("Ada W"), await person("Ben W")];
  await Firewall.around(ada.page, server);
  await ben.beOnline();
  await ada.beOnline();
  await ada.call(ben, "video");
  await ben.accept("video");
  await expectToHearEachOther(ada, ben);
  await expect(ada.get("banner")).toContainText("Video is unavailable");
});

test("the connection test measures the WebSocket when nothing else works", async ({ person, room, server }) => {
  const ada = await person("Ada");
  await Firewall.around(ada.page, server);
  await ada.enter(room);
  await ada.get("settings").click();
  await ada.get("settings-test").click();
  await expect(ada.get("connection-test")).toContainText("Voice works over HTTPS", { timeout: 60_000 });
  await expect(ada.get("test-fallback")).toHaveAttribute("data-result", "good");
  await expect(ada.get("test-roundTrip")).toContainText(/\d ms/);
  await expect(ada.get("test-loss")).toContainText(/\d %/);
});

test("a browser without WebCodecs shows why it has no voice", async ({ person, room, server }) => {
  const ada = await person("Ada");
  await Firewall.around(ada.page, server);
  await ada.page.addInitScript(() => Reflect.deleteProperty(window, "AudioEncoder"));
  await ada.open(room);
  await ada.get("lobby-name").fill(ada.name);
  await ada.get("join").click();
  await expect(ada.get("banner")).toContainText("this browser can’t use HTTPS instead");
});

test("the element on another site has voice over a WebSocket", async ({ person, room }) => {
  const site = await Site.start();
  const server = await Server.start({ flags: [`--origin=${site.origin}`, "--websocket-voice=first"] });
  try {
    const [ada, ben] = [await person("Ada", { origin: site.origin }), await person("Ben", { origin: server.url })];
    await Firewall.around(ada.page, server);
    ada.watch.allow(new RegExp(`^request to another host: \\w+://${new URL(server.url).host}/`));
    const policy = `script-src ${server.url}; connect-src ${server.url} ${server.url.replace("http", "ws")}`;
    site.pages.set(
      "/",
      `<!doctype html><meta http-equiv="Content-Security-Policy" content="${policy}">
      <script type="module" src="${server.url}/hubbub-room.js"></script><hubbub-room room="${room}" name="Ada"></hubbub-room>`,
    );
    await ben.enter(room);
    await ada.page.goto(site.origin);
    await ada.page.getByRole("button", { name: "Join", exact: true }).click();
    await expectToHearEachOther(ada, ben);
    await Promise.all([ada.page.close(), ben.page.close()]);
  } finally {
    await Promise.all([site.stop(), server.stop()]);
  }
});
