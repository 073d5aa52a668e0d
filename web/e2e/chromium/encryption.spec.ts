import { violations } from "../src/accessible.ts";
import { expect, test } from "../src/fixtures.ts";
import { expectToHear, expectToHearEachOther } from "../src/hearing.ts";
import { House } from "../src/house.ts";
import { serverMenu } from "../src/server-menu.ts";
import type { Person } from "../src/person.ts";
import { moderate } from "../src/person-menu.ts";
import { newRoomKey } from "../src/room-key.ts";
import { expectToSee } from "../src/seeing.ts";

/** Collects everything that a page sends to the server by HTTP, and all WebSocket frames. */
function wiretap({ page }: Person, seen: string[]): void {
  page.on("request", (request) =>
    seen.push(request.url(), JSON.stringify(request.headers()), request.postData() ?? ""),
  );
  page.on("websocket", (socket) => {
    socket.on("framesent", ({ payload }) => seen.push(String(payload)));
    socket.on("framereceived", ({ payload }) => seen.push(String(payload)));
  });
}

test("an encrypted room: one switch, a link, and nothing that the server can read", async ({
  person,
  server,
  room,
}) => {
  const [ada, ben, cleo] = [await person("Ada"), await person("Ben"), await person("Cleo")];
  const seen: string[] = [];
  for (const someone of [ada, ben, cleo]) wiretap(someone, seen);
  await ada.open(room);
  await ada.get("lobby-other").click();
  if (await ada.get("lobby-another").isVisible()) await ada.get("lobby-another").check();
  await ada.get("lobby-room").fill(room);
  await ada.get("encrypt").check();
  await ada.join();
  await expect(ada.get("encryption")).toHaveAttribute("data-state", "on");
  await ada.say("said before Ben came");
  await ada.get("copy-link").click();
  const link = await ada.get("invite-link").inputValue();
  await ada.page.keyboard.press("Escape");
  expect(link).toMatch(new RegExp(`/r/${room}#k=[\\w-]{22}$`));
  expect(ada.page.url()).toBe(link);
  const key = link.slice(-22);

  await test.step("people without the key see why they cannot join", async () => {
    await cleo.open(room);
    await expect(cleo.get("lobby-refused")).toHaveAttribute("data-reason", "key_required");
    await cleo.open(room, key.slice(1));
    await expect(cleo.get("lobby-refused")).toHaveAttribute("data-reason", "wrong_key");
    await cleo.open(room, newRoomKey());
    await cleo.get("lobby-name").fill("Cleo");
    await cleo.get("join").click();
    await expect(cleo.get("ended")).toHaveAttribute("data-reason", "wrong_key");
  });

  await ben.open(room, key);
  await expect(ben.get("encryption-notice")).toBeVisible();
  await ben.join();
  await cleo.open(room, key);
  await cleo.join("muted");
  await Promise.all([expectToHearEachOther(ada, ben), expectToHear(cleo, [ada.tone, ben.tone])]);

  await test.step("chat has its history, and a whisper reaches only its recipient", async () => {
    await ada.say("/w Ben for your eyes only");
    await ada.get("whisper-cancel").click();
    await ada.say("said to everyone");
    for (const someone of [ben, cleo]) {
      await someone.openChat();
      await expect(someone.get("chat-message")).toContainText(["said before Ben came", "said to everyone"]);
    }
    await expect(ben.get("whisper-message")).toContainText("for your eyes only");
    await expect(cleo.get("chat")).not.toContainText("for your eyes only");
  });

  await ada.get("encryption").click();
  await expect(ada.get("encryption-detail")).toContainText("independent audit");
  expect(await violations(ada.page)).toEqual([]);
  const everything = [...seen, server.log].join("\n");
  expect(everything).toContain("e2ee1:");
  for (const secret of [key, "said before", "said to everyone", "your eyes"]) expect(everything).not.toContain(secret);
});

test("a whisper stays in the chat when the room's first message follows it", async ({ person, room }) => {
  const key = newRoomKey();
  const [ada, ben] = [await person("Ada"), await person("Ben")];
  await ada.enter(room, "muted", key);
  await ben.enter(room, "muted", key);
  await expect(ada.get("encryption")).toContainText("Encrypted");
  await ada.say("/w Ben for your eyes only");
  await ada.get("whisper-cancel").click();
  await ben.openChat();
  await expect(ben.get("whisper-message")).toBeVisible();
  await ada.say("said to everyone");
  await expect(ben.get("chat-message")).toContainText("said to everyone");
  await expect(ben.get("whisper-message")).toContainText("for your eyes only");
});

test("in an encrypted room, video, screens and voice whispers continue across a reload and a kick", async ({
  person,
  room,
}) => {
  const key = newRoomKey();
  const [ada, ben, cleo] = [await person("Ada"), await person("Ben"), await person("Cleo")];
  await ada.enter(room, "talk", key);
  await ben.enter(room, "muted", key);
  await cleo.enter(room, "muted", key);
  await ada.get("camera").click();
  await expectToSee(ben, [ada.picture]);
  await ada.get("camera").click();
  await ada.get("screen").click();
  await Promise.all([
    expectToSee(ben, [ada.appearance.screen]),
    expectToHear(ben, [ada.tone, ada.appearance.screenTone]),
  ]);
  await ada.get("screen").click();

  await ada.openMenu(ben);
  await ada.get("person-aside").click();
  for (const reloads of [false, true]) {
    if (reloads) {
      await ben.page.reload();
      await expectToHear(ben, [ada.tone]);
    }
    await expect(ada.get("aside")).toHaveAttribute("data-reached", "1");
    await ada.page.keyboard.down("F9");
    await expect(ben.get("aside-heard")).toHaveAttribute("data-speaking", "true");
    await Promise.all([expectToHear(cleo, []), expectToHear(ben, [ada.tone])]);
    await ada.page.keyboard.up("F9");
    await expectToHear(cleo, [ada.tone]);
  }

  await ada.openMenu(cleo);
  await moderate(ada, "person-remove");
  await ada.get("confirm").click();
  await expect(cleo.get("ended")).toHaveAttribute("data-reason", "removed");
  await ben.get("mute").click();
  await expectToHearEachOther(ada, ben);
});

test("a link with a key does not lead into an unencrypted room", async ({ person, sdkPerson, room }) => {
  const [ada, ben] = [await sdkPerson("Ada"), await person("Ben")];
  await ada.join(room, { slots: 0 });
  await ben.open(room, newRoomKey());
  await expect(ben.get("lobby-refused")).toHaveAttribute("data-reason", "not_encrypted");
  await expect(ben.get("join")).toBeDisabled();
});

test("both sides of a call see one code, and a new one after a reload", async ({ person }) => {
  const [ada, ben] = [await person("Enya"), await person("Ezra")];
  await ben.beOnline();
  await ada.beOnline();
  await ada.call(ben);
  await ben.accept();
  for (const reloads of [false, true]) {
    if (reloads)
      await Promise.all([
        ben.page.reload(),
        expect(ada.get("toast")).toContainText("The verification code has changed"),
      ]);
    await expect(ben.get("encryption")).toHaveAttribute("data-code", /^\d{6}$/);
    await expect(ada.get("encryption")).toHaveAttribute(
      "data-code",
      (await ben.get("encryption").getAttribute("data-code"))!,
    );
    await expectToHearEachOther(ada, ben);
  }
  await ada.openChat();
  await ada.say("in the clear");
  await expect(ada.get("call-chat-unencrypted")).toBeVisible();
  await ada.use("hang-up");
});

test("a call with a browser that has no encoded transforms works, and both sides see why it is not encrypted", async ({
  person,
}) => {
  const [ada, ben] = [await person("Olga's friend"), await person("Olga")];
  await ben.page.addInitScript("delete window.RTCRtpScriptTransform");
  await ben.beOnline();
  await ada.beOnline();
  await ada.call(ben, "video");
  await ben.accept("video");
  await Promise.all([
    expect(ada.get("toast")).toContainText("Olga’s browser or app didn’t offer encryption"),
    expect(ben.get("toast")).toContainText("Your browser doesn’t support"),
  ]);
  for (const someone of [ada, ben]) await expect(someone.get("encryption")).toHaveText("Not encrypted");
  await Promise.all([
    expectToHearEachOther(ada, ben),
    expectToSee(ada, [ben.picture]),
    expectToSee(ben, [ada.picture]),
  ]);
  await ada.use("hang-up");
});

test.describe("with accounts", () => {
  test.use({ serverOptions: { flags: ["--limits=off"] } });

  test("a signed-in user creates an encrypted room, whose key outlasts a reload and other pages", async ({
    person,
    server,
  }) => {
    const [ada, ben] = [await person("Ada", { viewport: { width: 1280, height: 800 } }), await person("Ben")];
    await new House(server).settle(ada);
    await ada.get("first-room").click();
    await ada.get("new-room-name").fill("plans");
    await ada.get("encrypt").check();
    await ada.get("make-room").click();
    await expect(ada.get("encryption-notice")).toBeVisible();
    await expect(ada.page.locator("[data-room=plans] [data-testid=row-encrypted]")).toBeVisible();
    await ada.get("join-voice").click();
    await expect(ada.get("encryption")).toHaveAttribute("data-state", "on");
    const link = ada.page.url();
    await ben.enter("plans", "talk", link.split("#k=")[1]);
    await expectToHearEachOther(ada, ben);

    await ada.page.reload();
    await expect(ada.get("encryption")).toHaveAttribute("data-state", "on");
    await ada.page.goBack();
    await ada.page.locator("[data-testid=room-row][data-room=plans]").getByText("plans").click();
    await expect(ada.page).toHaveURL(link);
    await expectToHearEachOther(ada, ben);
    await ada.say("still private");
    await ben.openChat();
    await expect(ben.get("chat-message")).toContainText("still private");
  });
});

test.describe("where only moderators create rooms", () => {
  test.use({ serverOptions: { flags: ["--room-creation=moderators"] } });

  test("a member starts an encrypted room from the server menu", async ({ person, server }) => {
    const [ada, ben] = [await person("Ada"), await person("Ben", { viewport: { width: 1280, height: 800 } })];
    const house = new House(server);
    for (const member of [ada, ben]) await house.settle(member);
    await serverMenu(ben, "menu-new-encrypted-room");
    await ben.get("new-room-name").fill("plans");
    await ben.get("make-room").click();
    await ben.get("join-voice").click();
    await expect(ben.get("encryption")).toHaveAttribute("data-state", "on");
  });
});
