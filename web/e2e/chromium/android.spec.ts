import { accessToken, API_KEY } from "../src/access-token.ts";
import { DESKTOP_USER_AGENT } from "../src/android.ts";
import { expect, test } from "../src/fixtures.ts";
import { expectToHear, expectToHearEachOther } from "../src/hearing.ts";
import { newRoomKey } from "../src/room-key.ts";

test("a locked phone keeps hearing, and both sides learn that it is not heard", async ({ person, phone, room }) => {
  const android = await phone();
  const [ada, ben] = [await person("Ada", { phone: android }), await person("Ben")];
  await ada.enter(room);
  await ben.enter(room);
  await expectToHearEachOther(ada, ben);
  await ben.talk(false);
  const lockScreen = () =>
    ada.page.evaluate(() => [navigator.mediaSession.metadata?.title, navigator.mediaSession.playbackState]);

  await test.step("the room sees the silenced microphone as muted", async () => {
    await android.lock(ada.page);
    await expect(ben.tile(ada)).toHaveAttribute("data-muted", "true");
    expect(await lockScreen()).toEqual([expect.stringMatching(/^room/iu), "playing"]);
  });

  await test.step("after a long pause, the next speaker is heard, and nothing is sent", async () => {
    await android.waitForFreezing();
    await ben.talk(true);
    await expectToHear(ada, [ben.tone]);
    expect(await ben.page.evaluate(() => window.instrument.loudest(1))).toBeLessThan(-80);
  });

  await test.step("on her return she is heard again, and told what happened", async () => {
    await android.unlock(ada.page);
    await expect(ada.page.getByText("Nobody heard you while Hubbub was in the background.").first()).toBeAttached();
    await expect(ben.tile(ada)).toHaveAttribute("data-muted", "false");
    await expectToHearEachOther(ada, ben);
  });
});

test("on a computer silence is no alarm, and a page that was frozen resumes and says so", async ({
  person,
  phone,
  room,
}) => {
  const computer = await phone({ userAgent: DESKTOP_USER_AGENT });
  const [ada, ben] = [await person("Ada", { phone: computer }), await person("Ben")];
  await ada.enter(room);
  await ben.enter(room);
  await expectToHearEachOther(ada, ben);
  await ben.talk(false);
  ada.watch.allow(/Page entered Back-Forward Cache/u); // freezing closes the WebSocket
  await computer.lock(ada.page);
  await computer.waitForFreezing();
  await expect(ben.tile(ada), "a frozen page is not heard").toHaveAttribute("data-muted", "true");

  await computer.unlock(ada.page);
  await expect(ada.page.getByText("Your browser paused Hubbub in the background").first()).toBeAttached();
  await expect(ada.page.getByText("Nobody heard you")).toHaveCount(0);
  await expect(ada.tile(ada), "a host may have muted her meanwhile").toHaveAttribute("data-muted", "true");
  await ada.get("mute").click();
  await ben.talk(true);
  await expectToHearEachOther(ada, ben);
});

test.describe("inside another app", () => {
  test.use({ serverOptions: { flags: [`--api-key=${API_KEY.id}:${API_KEY.secret}`] } });

  test("an encrypted room's address keeps its invite for Open in browser", async ({ person, room }) => {
    const [ada, gus] = [await person("Ada", { token: accessToken("ada", "Ada", "host") }), await person("Gus")];
    await ada.enter(room, "muted", newRoomKey());
    await ada.get("copy-link").click();
    await expect(ada.get("invite-link")).toHaveValue(/token=/);
    const link = await ada.get("invite-link").inputValue();
    await gus.page.addInitScript(() =>
      Object.defineProperty(navigator, "userAgent", { value: "Mozilla/5.0 (Linux; Android 10) MicroMessenger/8.0" }),
    );
    await gus.page.goto(link);
    await gus.get("lobby-name").fill(gus.name);
    await gus.get("join").click();
    await expect(gus.get("room")).toHaveAttribute("data-state", "connected");
    expect(new URL(gus.page.url()).hash).toBe(new URL(link).hash);
  });
});
