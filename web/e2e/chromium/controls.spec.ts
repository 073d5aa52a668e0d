import { expectAccessible } from "../src/accessible.ts";
import { control, openMore } from "../src/controls.ts";
import { expect, test } from "../src/fixtures.ts";
import { boxOf, overlap } from "../src/geometry.ts";
import { expectToHear } from "../src/hearing.ts";
import { moderate } from "../src/person-menu.ts";
import type { Person } from "../src/person.ts";

/** Counts every button in the bar, and checks that they are on screen and apart. */
async function expectCalmBar(person: Person): Promise<void> {
  for (const [width, most] of [
    [320, 5],
    [520, 5],
    [521, 7],
    [920, 7],
  ] as const) {
    await person.page.setViewportSize({ width, height: 640 });
    const bar = person.get("control-bar");
    await expect(bar.getByTestId("chat-toggle")).toHaveCount(most === 5 ? 1 : 0);
    await expect(bar.getByTestId("more")).toBeVisible();
    await expect(async () => {
      const boxes = await Promise.all((await bar.locator("button").all()).map(boxOf));
      expect(boxes.length, `buttons at ${width} px, with More`).toBeLessThanOrEqual(most);
      for (const [i, box] of boxes.entries()) {
        expect([box.x >= 0, box.x + box.width <= width, box.width >= 40]).toEqual([true, true, true]);
        expect(boxes.slice(0, i).filter((other) => overlap(box, other))).toEqual([]);
      }
    }).toPass();
  }
}

test("the bar has six controls and More, or five on a phone, in every role and in calls", async ({ person, room }) => {
  const [ada, ben] = [await person("Ada"), await person("Ben")];
  for (const one of [ada, ben]) await one.enter(room);
  await expectCalmBar(ada);
  await expectCalmBar(ben);
  await openMore(ada);
  await expectAccessible(ada.page);
  await ada.page.keyboard.press("Escape");
  await expect(ada.get("more")).toBeFocused();

  await test.step("a right click opens a person's menu, which mutes them for the user alone", async () => {
    await ada.tile(ben).getByTestId("tile-open").click({ button: "right", delay: 100 });
    await ada.get("person-mute-for-me").click();
    await expectToHear(ada, []);
    await expect(ada.tile(ben).getByTestId("tile-muted-for-you")).toBeVisible();
    await expect(ben.get("mute")).toHaveAttribute("aria-pressed", "false");
    await ada.get("person-mute-for-me").click();
    await expectToHear(ada, [ben.tone]);
  });

  await moderate(ada, "person-role-listener");
  await expect(ada.tile(ben)).toHaveAttribute("data-role", "listener");
  await expectCalmBar(ben);
  await ada.get("person-moderation").click();
  await ada.get("person-call").click();
  await ben.accept();
  await ada.expectInCall(ben);
  await expectCalmBar(ada);

  await test.step("the outcome of a call neither moves the page nor covers its header", async () => {
    await ada.page.setViewportSize({ width: 320, height: 640 });
    await control(ada, "deafen");
    await ada.use("hang-up");
    await ada.expectOutcome("ended");
    await expect
      .poll(async () => overlap(await boxOf(ada.get("call-outcome")), await boxOf(ada.page.locator("header").first())))
      .toBe(false);
    expect((await boxOf(ada.page.locator("header").first())).y, "the header stays at the top").toBeLessThan(30);
    await ada.get("call-back-to-room").click();
    await expect(ada.get("room").getByTestId("deafened"), "deafening outlasts the call").toBeVisible();
    await ada.openChat();
    await expect
      .poll(
        async () => overlap(await boxOf(ada.get("chat")), await boxOf(ada.get("deafened"))),
        "the chat hides a hint",
      )
      .toBe(false);
  });
});

test("a mouse button talks while it is held, and does not navigate", async ({ person, room }) => {
  const ada = await person("Ada");
  await ada.enter(room);
  const devtools = await ada.page.context().newCDPSession(ada.page);
  // Playwright's mouse has no back button.
  const mouse = (type: "mousePressed" | "mouseReleased") =>
    devtools.send("Input.dispatchMouseEvent", {
      type,
      x: 460,
      y: 300,
      button: "back",
      buttons: type === "mousePressed" ? 8 : 0,
      clickCount: 1,
    });
  await ada.page.evaluate(() => history.pushState(null, "", "?guard"));
  await control(ada, "more-settings");
  await ada.get("settings-talk-mode").selectOption("push");
  await ada.get("settings-talk-key").click();
  await mouse("mousePressed");
  await mouse("mouseReleased");
  await expect(ada.get("settings-talk-hint")).toHaveText("Hold Mouse 4 to talk");
  await expect(ada.get("settings-release-delay")).toHaveValue("20");
  await ada.page.keyboard.press("Escape");

  await mouse("mousePressed");
  await expect(ada.get("mute")).toHaveAttribute("aria-pressed", "false");
  await mouse("mouseReleased");
  await expect(ada.get("mute")).toHaveAttribute("aria-pressed", "true");
  expect(await ada.page.evaluate(() => location.search)).toBe("?guard");
});
