import { expectAccessible } from "../src/accessible.ts";
import { expect, test } from "../src/fixtures.ts";
import { expectToHear } from "../src/hearing.ts";
import { ask, House } from "../src/house.ts";
import { openModeration } from "../src/person-menu.ts";
import type { Person } from "../src/person.ts";

const WIDE = { width: 1280, height: 800 };

test.use({ serverOptions: {} });

const show = (person: Person, room: string) =>
  person.page.locator(`[data-testid=room-row][data-room="${room}"]`).click();

async function meetInDen(house: House, host: Person, ...others: Person[]): Promise<void> {
  await house.settle(host);
  await ask(host.page, [
    ["make_room", { name: "den" }],
    ["make_room", { name: "attic" }],
  ]);
  for (const person of others) await house.settle(person);
  for (const person of [host, ...others]) {
    await show(person, "den");
    await person.get("join-voice").click();
    await person.expectConnected();
  }
}

test("the room gets neither another tab's voice message nor a private attachment", async ({ person, server }) => {
  const [ada, ben] = [await person("Ada", { viewport: WIDE }), await person("Ben", { viewport: WIDE })];
  await meetInDen(new House(server), ada, ben);

  await test.step("a second tab mutes the first while it records", async () => {
    await expectToHear(ben, [ada.tone]);
    const second = await ada.page.context().newPage();
    await second.goto(`${server.url}/r/attic`);
    await second.getByTestId("record").press("Enter");
    await expect(second.getByTestId("recording")).toHaveAttribute("data-state", "recording");
    await expect(ben.tile(ada)).toHaveAttribute("data-muted", "true");
    await expectToHear(ben, []);
    await second.getByTestId("record").press("Enter");
    await expect(second.getByRole("status").filter({ hasText: "Recording" })).toHaveText("Recording finished");
    await expectToHear(ben, [ada.tone]);
    await second.close();
  });

  await test.step("files become private with their draft, and stay so", async () => {
    const whisper = async () => {
      await ada.openMenu(ben);
      await ada.get("person-whisper").click();
    };
    await ada.openChat();
    await ada.get("attach-input").setInputFiles({ name: "pin.txt", mimeType: "text/plain", buffer: Buffer.from("1") });
    await whisper();
    await expect(ada.get("tray-item")).toHaveCount(1);
    await ada.get("whisper-cancel").click();
    await expect(ada.get("tray-item")).toHaveCount(0);
    await expect(ada.page.getByText("stay in your private message to Ben").first()).toBeAttached();
    await whisper();
    await ada.get("leave").click();
    await expect(ada.get("join-voice")).toBeVisible();
    await expect(ada.get("attach")).toBeVisible();
    await expect(ada.get("tray-item")).toHaveCount(0);
    await ada.get("join-voice").click();
    await ada.expectConnected();
    await expect(ada.get("tray-item")).toHaveCount(1);
    await ada.get("chat-input").press("Enter");
    await expect(ben.get("whisper-message")).toContainText("pin.txt");
  });
});

test("mute leaves a screen's audio on, and a server mute stops it", async ({ person, server }) => {
  const [ada, ben] = [await person("Ada", { viewport: WIDE }), await person("Ben", { viewport: WIDE })];
  await meetInDen(new House(server), ada, ben);
  await ben.use("mute");
  await ben.use("screen");
  await expectToHear(ada, [ben.appearance.screenTone]);
  await ben.use("mute");
  await expectToHear(ada, [ben.tone, ben.appearance.screenTone]);
  await expect(ben.get("screen-audio-notice")).toHaveText("");
  await ben.use("mute");
  await expectToHear(ada, [ben.appearance.screenTone]);
  await expect(ben.get("screen-audio-notice")).toContainText("still shared");

  await ada.openMenu(ben);
  await openModeration(ada);
  await ada.get("person-server-mute").click();
  await expectToHear(ada, []);
  await expect(ben.get("screen-audio-notice")).toContainText("No one hears");
});

test("a live camera and screen are shown, and can be stopped, from another room", async ({ person, server }) => {
  const ada = await person("Ada", { viewport: WIDE });
  await meetInDen(new House(server), ada);
  await ada.use("camera");
  await ada.use("screen");
  await ada.use("mute");
  await expect(ada.get("screen-audio-notice")).toContainText("still shared");

  await show(ada, "attic");
  await expect(ada.get("live-video")).toContainText("still shared");
  await expect(ada.get("inside")).toContainText(/Sharing screen\s*Camera on/);
  await expectAccessible(ada.page);
  await ada.get("live-screen-stop").click();
  await ada.get("live-camera-stop").click();
  await expect(ada.get("live-video")).toHaveCount(0);
});

test("a call that interrupts a voice message leaves its author muted", async ({ person, server }) => {
  const [ada, ben] = [await person("Ada", { viewport: WIDE }), await person("Ben", { viewport: WIDE })];
  await meetInDen(new House(server), ada, ben);

  async function interruptIn(page: Person["page"]): Promise<void> {
    await expectToHear(ben, [ada.tone]);
    await page.getByTestId("record").press("Enter");
    await expect(page.getByTestId("recording")).toHaveAttribute("data-state", "recording");
    await ben.openMenu(ada);
    await ben.get("person-call").click();
    await expect(page.getByTestId("recording")).toHaveAttribute("data-state", "review");
    await expect(page.getByText("You’re still muted").first()).toBeAttached();
    await ben.get("call-cancel").click();
    await expect
      .poll(() => page.evaluate(async () => JSON.stringify(await navigator.locks.query())))
      .not.toContain("hubbub.hold");
    await expectToHear(ben, []);
    await expect(ben.tile(ada)).toHaveAttribute("data-muted", "true");
    await page.getByTestId("recording-cancel").click();
    await show(ada, "den");
    await ada.get("mute").click();
    await expectToHear(ben, [ada.tone]);
  }

  await show(ada, "attic");
  await interruptIn(ada.page);
  const second = await ada.page.context().newPage();
  await second.goto(`${server.url}/r/attic`);
  await interruptIn(second);
});
