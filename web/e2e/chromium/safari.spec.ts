import { expect, test } from "../src/fixtures.ts";
import { expectToHearEachOther } from "../src/hearing.ts";
import { ask, House } from "../src/house.ts";
import type { Person } from "../src/person.ts";
import { expectToSee } from "../src/seeing.ts";

const PHONE = { viewport: { width: 390, height: 780 }, touch: true };
const KEYBOARD = 330;

test.use({ safari: true });

/** The frame rate limit of the camera's smallest layer. */
const frameRateLimit = ({ page }: Person) =>
  page.evaluate(() => {
    const senders = window.instrument.connections.at(-1)!.getSenders();
    return senders.find(({ track }) => track?.kind === "video")?.getParameters().encodings[0]?.maxFramerate;
  });

/** Shows the keyboard for the composer, checks that the whole view is above it, and hides it. */
async function expectAboveKeyboard({ page }: Person, view: string): Promise<void> {
  const measure = (keyboard: number) =>
    page.getByTestId(view).evaluate((view, keyboard) => {
      window.safariProfile.setKeyboard(keyboard);
      const { top, height } = view.getBoundingClientRect();
      return { top: Math.round(top - visualViewport!.offsetTop), height };
    }, keyboard);
  await page.getByTestId("chat-input").tap();
  expect(await measure(KEYBOARD)).toEqual({ top: 0, height: PHONE.viewport.height - KEYBOARD });
  await expect(page.getByTestId("chat-input")).toBeInViewport({ ratio: 1 });
  expect(await measure(0)).toEqual({ top: 0, height: PHONE.viewport.height });
}

test("a room on an iPhone: camera, wake lock and keyboard", async ({ person, room }) => {
  const [ada, ben] = [await person("Ada", PHONE), await person("Ben")];
  await ada.enter(room);

  await test.step("a camera that nobody has watched returns to its full frame rate", async () => {
    await ada.get("camera").tap();
    await expect.poll(() => frameRateLimit(ada)).toBe(2);
    await ben.enter(room);
    await expectToSee(ben, [ada.picture]);
    await expect.poll(() => frameRateLimit(ada)).toBeGreaterThanOrEqual(30);
    await ada.get("camera").tap();
  });

  await test.step("voices are heard and highlighted", async () => {
    await expectToHearEachOther(ada, ben);
    await expect(ada.tile(ben)).toHaveAttribute("data-speaking", "true");
    await ben.talk(false);
    await expect(ada.tile(ben)).toHaveAttribute("data-speaking", "false");
  });

  await test.step("after a join without a gesture, the next tap keeps the screen on", async () => {
    const wakeLocks = () => ada.page.evaluate(() => window.safariProfile.wakeLocks());
    await ada.page.reload();
    await ada.expectConnected();
    expect(await wakeLocks()).toBe(0);
    await ada.openChat();
    await expect.poll(wakeLocks).toBe(1);
    await expectAboveKeyboard(ada, "room");
    expect(await wakeLocks()).toBe(1);
  });
});

test.describe("with accounts", () => {
  test.use({ serverOptions: {} });

  test("a chat on an iPhone: keyboard and date button", async ({ person, server }) => {
    const ada = await person("Ada", PHONE);
    await new House(server).settle(ada);
    await ask(ada.page, [["make_room", { name: "den" }]]);
    await ada.page.goto(`${server.url}/r/den`);
    await ada.get("chat-input").fill("Good morning");
    await ada.get("chat-send").tap();
    await expectAboveKeyboard(ada, "home");

    const { x, y, width, height } = (await ada.get("day").boundingBox())!;
    await ada.page.touchscreen.tap(x + width / 2, y + height / 2);
    await expect(ada.get("other-day"), "which opens the picker on iOS").toBeFocused();
  });
});
