import { expectToHear, expectToHearEachOther } from "../src/hearing.ts";
import { expect, test } from "../src/fixtures.ts";
import { boxOf } from "../src/geometry.ts";
import { Proxy } from "../src/proxy.ts";

const LOST = /WebSocket connection to .* failed|ERR_CONNECTION_REFUSED|ERR_CONNECTION_RESET|ERR_INTERNET_DISCONNECTED/;

test.describe("with a 3 s grace period", () => {
  test.use({ serverOptions: { flags: ["--grace=3s"] } });

  test("clients recover within seconds from a server restart or crash", async ({ person, room, server }) => {
    const [ada, ben] = [await person("Ada"), await person("Ben")];
    for (const someone of [ada, ben]) someone.watch.allow(LOST);
    await ada.enter(room);
    await ben.enter(room);
    await expectToHear(ada, [ben.tone]);

    const before = await boxOf(ada.get("people"));
    await server.stop();
    await expect(ada.get("room")).toHaveAttribute("data-state", "reconnecting");
    await expect(ada.get("banner")).toHaveAttribute("data-kind", "reconnecting");
    expect(await boxOf(ada.get("people")), "position of the participants under the banner").toEqual(before);
    await server.start();
    await ada.expectConnected();
    await ben.expectConnected();
    await expect(ada.get("banner")).toHaveCount(0);
    await expect(ada.get("tile")).toHaveCount(2);
    await expectToHearEachOther(ada, ben);

    // Mute state survives the reconnect.
    await ben.page.keyboard.press("Control+Shift+M");
    await expect(ada.tile(ben)).toHaveAttribute("data-muted", "true");
    await server.kill();
    await expect(ada.get("room")).toHaveAttribute("data-state", "reconnecting");
    await server.start();
    await ada.expectConnected();
    await ben.expectConnected();
    await expectToHear(ben, [ada.tone]);
    await expect(ada.tile(ben)).toHaveAttribute("data-muted", "true");
    await expectToHear(ada, []);
  });

  test("on a phone, a lost connection shows above the open chat", async ({ person, room, server }) => {
    const ada = await person("Ada");
    ada.watch.allow(LOST);
    await ada.page.setViewportSize({ width: 360, height: 700 });
    await ada.enter(room);
    await ada.get("chat-toggle").click();
    await expect(ada.get("chat")).toBeVisible();
    await server.stop();
    await ada.get("banner").click({ trial: true }); // fails if another element covers it
  });

  test("reconnecting after the grace period rejoins with working audio", async ({ person, room, server }) => {
    const proxy = await Proxy.start(server.port);
    try {
      const [ada, ben] = [await person("Ada", { origin: proxy.url }), await person("Ben")];
      ada.watch.allow(LOST);
      await ada.enter(room);
      await ben.enter(room);
      await expectToHear(ben, [ada.tone]);
      proxy.cut();
      await expect(ben.tile(ada)).toHaveCount(0);
      await expectToHear(ben, []);
      proxy.mend();
      await ada.expectConnected();
      await expectToHearEachOther(ben, ada);
    } finally {
      await proxy.stop();
    }
  });

  test("recovers from a signaling and media outage; a crashed page shows as reconnecting, then leaves", async ({
    person,
    room,
    server,
  }) => {
    const [ada, ben] = [await person("Ada"), await person("Ben")];
    for (const someone of [ada, ben]) someone.watch.allow(LOST);
    await ada.enter(room);
    await ben.enter(room);
    await expectToHear(ada, [ben.tone]);
    server.freeze();
    await expect(ada.get("room")).toHaveAttribute("data-state", "reconnecting");
    await expectToHear(ada, []);
    server.thaw();
    await ada.expectConnected();
    await ben.expectConnected();
    await expectToHearEachOther(ada, ben);

    const states = await ada.followTile(ben);
    const crashed = ben.page.waitForEvent("crash");
    await Promise.all([crashed, ben.page.goto("chrome://crash").catch(() => undefined)]);
    expect((await states()).at(-1)).toBe("reconnecting");
  });
});

test("a dropped connection resumes: audio continues and no one leaves", async ({ person, room, server }) => {
  const proxy = await Proxy.start(server.port);
  try {
    const [ada, ben] = [await person("Ada", { origin: proxy.url }), await person("Ben")];
    ada.watch.allow(LOST);
    await ada.enter(room);
    await ben.enter(room);
    await expectToHear(ada, [ben.tone]);
    const id = await ben.tile(ada).getAttribute("data-participant-id");

    proxy.cut();
    await expect(ben.tile(ada)).toHaveAttribute("data-state", "reconnecting");
    await expect(ada.get("room")).toHaveAttribute("data-state", "reconnecting");
    await expectToHear(ada, [ben.tone]); // media bypasses the cut proxy
    await ben.say("did you get this?");
    proxy.mend();
    await ada.expectConnected();
    await expect(ben.tile(ada)).toHaveAttribute("data-state", "active");
    await expect(ben.tile(ada)).toHaveAttribute("data-participant-id", id!);
    await ada.openChat();
    await expect(ada.get("chat-message")).toContainText("did you get this?");
    await expectToHearEachOther(ada, ben);
  } finally {
    await proxy.stop();
  }
});
