import type { Locator } from "@playwright/test";
import { expectAccessible } from "../src/accessible.ts";
import { expect, test } from "../src/fixtures.ts";
import { expectToHear } from "../src/hearing.ts";
import { ask, House } from "../src/house.ts";
import { clickTool } from "../src/message-tools.ts";
import type { Person } from "../src/person.ts";

const WIDE = { width: 1280, height: 800 };

// Accounts are per server, so each test starts its own.
test.use({ serverOptions: { flags: ["--limits=off"] } });

const write = async (person: Person, text: string) => {
  await person.get("chat-input").fill(text);
  await person.get("chat-input").press("Enter");
};
const message = (person: Person, text: string | RegExp): Locator =>
  person.get("chat-message").filter({ hasText: text });
const openMenu = (person: Person, text: string) => clickTool(message(person, text), "message-more");

test("two users post, reply, edit, react and delete in a persistent room and stay in sync", async ({
  person,
  server,
}) => {
  const house = new House(server);
  const [ada, ben] = [await person("Ada", { viewport: WIDE }), await person("Ben", { viewport: WIDE })];
  await house.settle(ada);
  await ada.get("first-room").click();
  await ada.get("new-room-name").fill("tea kitchen");
  await ada.get("make-room").click();
  await expect(ada.get("read-room")).toHaveAttribute("data-room", "tea-kitchen");
  await write(ada, "The **kettle** is on");
  await expect(message(ada, "The kettle is on")).toHaveAttribute("data-status", "sent");

  await house.settle(ben);
  await ben.page.locator('[data-testid=room-row][data-room="tea-kitchen"]').click();
  await expect(message(ben, "The kettle is on").locator("strong")).toHaveText("kettle");

  await test.step("a reply quotes the original", async () => {
    await clickTool(message(ben, "kettle"), "message-reply");
    await expect(ben.get("answer-target")).toContainText("Ada");
    await write(ben, "Coming!");
    await expect(message(ada, "Coming!").getByTestId("answered")).toContainText("kettle");
  });

  await test.step("reactions are counted, and a click removes one", async () => {
    await openMenu(ada, "Coming!");
    await ada.get("quick-reaction").first().click();
    const reaction = message(ben, "Coming!").getByTestId("reaction");
    await expect(reaction).toHaveText(/1$/);
    await reaction.click();
    await expect(message(ada, "Coming!").getByTestId("reaction")).toHaveText(/2$/);
    await reaction.click();
    await expect(message(ada, "Coming!").getByTestId("reaction")).toHaveText(/1$/);
  });

  await test.step("ArrowUp edits the user's last message", async () => {
    await ben.get("chat-input").press("ArrowUp");
    await expect(ben.get("chat-input")).toHaveValue("Coming!");
    await write(ben, "Coming at eight");
    await expect(message(ada, "Coming at eight")).toContainText("edited");
  });

  await test.step("the typing indicator appears", async () => {
    // The indicator expires, so Ben keeps typing until Ada has seen it.
    await expect(async () => {
      await ben.get("chat-input").pressSequentially("wait ");
      await expect(ada.get("typing")).toContainText("Ben", { timeout: 1000 });
    }).toPass();
    await ben.get("chat-input").fill("");
  });

  await test.step("a deleted message disappears for everyone", async () => {
    await openMenu(ben, "Coming at eight");
    await ben.get("message-delete").click();
    await ben.get("confirm").click();
    await expect(message(ada, "Coming at eight")).toHaveCount(0);
    await expect(message(ada, "This message was deleted")).toHaveCount(1);
  });
});

test("scrolling back through 250 messages never jumps, and search shows a result in context", async ({
  person,
  server,
}) => {
  const ada = await person("Ada", { viewport: WIDE });
  await new House(server).settle(ada);
  const [{ room }] = (await ask(ada.page, [["make_room", { name: "archive" }]])) as [
    { room: { conversation: string } },
  ];
  const texts = Array.from(
    { length: 250 },
    (_, i) => `line ${i + 1}${i % 7 === 0 ? "\n- with\n- a list" : ""}${i === 41 ? " 周四的读书会" : ""}`,
  );
  await ask(
    ada.page,
    texts.map((text) => ["post", { conversation: room.conversation, text }]),
  );
  await ada.page.goto(`${server.url}/r/archive`);
  const line = (seq: number) => ada.page.locator(`[data-testid=chat-message][data-seq="${seq}"]`);
  await expect(line(250)).toBeInViewport();

  // Each wheel step must move the visible content by exactly its delta, even while older messages load above.
  const log = ada.get("chat-messages");
  await log.hover();
  let first = 250;
  while (first > 1) {
    const moved = await log.evaluate(async (log) => {
      const box = log.getBoundingClientRect();
      const all = [...log.querySelectorAll<HTMLElement>("[data-key]")];
      const seen = all.find((element) => element.getBoundingClientRect().bottom > box.top + box.height / 2)!;
      const [before, scrolled] = [seen.getBoundingClientRect().top, Math.min(400, log.scrollTop)];
      log.scrollTop -= scrolled;
      // Long enough for older messages to load.
      for (let frames = 0; frames < 6; frames++) await new Promise(requestAnimationFrame);
      const same = log.querySelector(`[data-key="${seen.dataset["key"]}"]`)!;
      return {
        by: same.getBoundingClientRect().top - before,
        scrolled,
        first: Number(log.querySelector<HTMLElement>("[data-seq]")!.dataset["seq"]),
        top: log.scrollTop,
      };
    });
    expect(Math.abs(moved.by - moved.scrolled)).toBeLessThan(2);
    first = moved.top === 0 ? moved.first : Math.max(2, moved.first);
  }
  await expect(line(1)).toBeInViewport();

  await ada.get("search").fill("读书");
  await ada.get("search-result").click();
  await expect(line(42)).toBeInViewport();
  await ada.get("to-newest").click();
  await expect(line(250)).toBeInViewport();

  await test.step("also in the voice room, with the chat closed", async () => {
    await ada.get("search").press("Escape");
    await ada.get("join-voice").click();
    await ada.expectConnected();
    await expect(line(250)).toBeInViewport();
    await ada.get("chat-toggle").click();
    await expect(ada.get("chat")).toHaveCount(0);
    await ada.get("search").fill("读书");
    await ada.get("search-result").click();
    await expect(line(42)).toBeInViewport();
  });
});

test("voice continues while browsing other rooms, and opening a room does not join it", async ({ person, server }) => {
  const house = new House(server);
  const [ada, ben] = [await person("Ada", { viewport: WIDE }), await person("Ben", { viewport: WIDE })];
  await house.settle(ada);
  await ask(ada.page, [
    ["make_room", { name: "den" }],
    ["make_room", { name: "attic" }],
  ]);
  await house.settle(ben, "/r/den");
  const row = (room: string) => ada.page.locator(`[data-testid=room-row][data-room="${room}"]`);

  await row("den").click();
  await expect(ada.get("inside-room")).toContainText("No one is in voice");
  await ben.get("join-voice").click();
  await ben.expectConnected();
  await expect(ada.page.locator("[data-testid=inside][data-in=den][data-name=Ben]")).toBeVisible();
  await expect(ada.get("room")).toHaveCount(0);

  await test.step("a user who muted in the user panel and then tested the microphone joins muted", async () => {
    const { page } = ada;
    await page.getByRole("button", { name: "Join muted" }).click();
    await ada.get("home-settings").click();
    await ada.get("settings-try").click();
    const meter = ada.get("settings-meter");
    await expect
      .poll(async () => Number(await meter.getAttribute("aria-valuenow")), { message: "microphone level" })
      .toBeGreaterThan(0);
    await ada.get("settings-try-camera").click();
    await expect.poll(() => page.evaluate(() => window.videoInstrument.ownSeen())).toEqual([ada.picture]);
    await page.keyboard.press("Escape");
    await ada.get("join-voice").click();
    await ada.expectConnected();
    await expect(ben.tile(ada)).toHaveAttribute("data-muted", "true");
    await ada.get("home-settings").click();
    await expect(meter).toBeVisible();
    await expectToHear(ben, []);
    await page.keyboard.press("Escape");
    await ada.get("mute").click();
  });
  await row("attic").click();
  await expect(ada.get("read-room")).toHaveAttribute("data-room", "attic");
  await expectToHear(ben, [ada.tone]);
  await expectToHear(ada, [ben.tone]);

  await test.step("a host drags a user into another room and whispers to them there", async () => {
    await ada.page.locator("[data-testid=inside][data-in=den][data-name=Ben]").dragTo(row("attic"));
    await expect(ben.get("room-name")).toHaveText("attic");
    await ada.get("inside-room").getByRole("button", { name: "Ben" }).click();
    await ada.get("person-aside").click();
    await expect(ada.get("aside")).toHaveAttribute("data-reached", "1");
    await expectToHear(ben, []);
    await ada.page.keyboard.down("F9");
    await expectToHear(ben, [ada.tone]);
    await ada.page.keyboard.up("F9");
    await ada.get("aside-close").click();
    await ben.page.locator('[data-testid=room-row][data-room="den"]').click();
    await ben.get("join-voice").click();
    await ben.expectConnected();
  });

  await ada.get("voice-mute").click();
  await expect(ben.tile(ada)).toHaveAttribute("data-muted", "true");
  await test.step("push-to-talk ends with a change of view, and the mute shortcut works in a dialog", async () => {
    await ada.page.keyboard.down("Space");
    await expect(ben.tile(ada)).toHaveAttribute("data-muted", "false");
    await ada.get("voice-room").click();
    await expect(ada.get("room-name")).toHaveText("den");
    await ada.page.keyboard.up("Space");
    await expect(ben.tile(ada)).toHaveAttribute("data-muted", "true");
    await ada.get("home-settings").click();
    await ada.page.keyboard.press("Control+Shift+M");
    await expect(ben.tile(ada)).toHaveAttribute("data-muted", "false");
    await ada.page.keyboard.press("Escape");
  });

  await ada.page.reload();
  await ada.expectConnected();
  await expectToHear(ben, [ada.tone]);
  await row("attic").click();
  await ada.get("voice-leave").click();
  await expect(ben.get("tile")).toHaveCount(1);
  await expect(ada.get("read-room")).toHaveAttribute("data-room", "attic");
});

test("phone: bottom navigation, full-screen rooms and persistent voice controls", async ({ person, server }) => {
  const ada = await person("Ada", { viewport: { width: 390, height: 780 } });
  await new House(server).settle(ada);
  await ask(ada.page, [["make_room", { name: "den" }]]);
  await ada.get("tab-you").click();
  await expect(ada.get("you")).toContainText("Ada");
  await ada.get("tab-rooms").click();
  await ada.get("room-row").click();
  await expect(ada.get("tab-rooms")).toHaveCount(0);
  await ada.get("join-voice").click();
  await ada.expectConnected();

  await test.step("one swipe switches between participants and chat", async () => {
    const swipe = (from: number, to: number) =>
      ada.get("room").evaluate(
        (room, [from, to]) => {
          const touch = (clientX: number) => new Touch({ identifier: 1, target: room, clientX, clientY: 300 });
          room.dispatchEvent(
            new TouchEvent("touchstart", { touches: [touch(from!)], changedTouches: [touch(from!)], bubbles: true }),
          );
          room.dispatchEvent(new TouchEvent("touchend", { touches: [], changedTouches: [touch(to!)], bubbles: true }));
        },
        [from, to],
      );
    await swipe(300, 100);
    await expect(ada.get("chat")).toBeVisible();
    await write(ada, "from the phone");
    await expect(message(ada, "from the phone")).toHaveAttribute("data-status", "sent");
    await swipe(100, 300);
    await expect(ada.get("chat")).toHaveCount(0);
  });

  await ada.get("back").click();
  await expect(ada.get("voice-bar")).toContainText("den");
  await ada.get("tab-messages").click();
  await expect(ada.get("voice-bar")).toBeVisible();
  expect(
    await ada.page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth),
  ).toBeLessThanOrEqual(0);
  await ada.get("voice-room").click();
  await expect(ada.get("room-name")).toHaveText("den");
});

test("with many rooms, the open room, unread rooms and all users stay reachable", async ({ person, server }) => {
  const house = new House(server);
  const [ada, ben] = [await person("Ada", { viewport: WIDE }), await person("Ben", { viewport: WIDE })];
  await house.settle(ada);
  await ask(
    ada.page,
    Array.from({ length: 40 }, (_, i) => ["make_room", { name: `room-${10 + i}` }] as const),
  );
  await house.settle(ben);
  await ask(ben.page, [["change_account", { about: "Brews the tea" }]]);

  await test.step("a link opens a room and scrolls its list entry into view", async () => {
    await ada.page.goto(`${server.url}/r/room-45`);
    await expect(ada.page.locator("[data-testid=room-row][aria-current]")).toBeInViewport({ ratio: 1 });
  });

  await test.step("online users are listed next to the conversation; a name opens the profile and a direct message", async () => {
    await ada.get("people-toggle").click();
    await ada.page.locator("[data-testid=panel-person][data-name=Ben]").click();
    await expect(ada.get("person-card")).toContainText("Brews the tea");
    await expectAccessible(ada.page);
    await ada.get("person-write").click();
    await expect(ada.get("read-conversation")).toHaveAttribute("data-name", "Ben");
    await write(ada, "Two cups, please");
    await expect(ben.get("message-row").getByTestId("unread-count")).toBeInViewport({ ratio: 1 });
  });

  await test.step("search finds rooms and users, and the keyboard opens one", async () => {
    await ada.get("search").fill("Room 3");
    await expect(ada.get("found-room")).toHaveCount(5);
    for (const key of ["ArrowDown", "Enter"]) await ada.page.keyboard.press(key);
    await expect(ada.get("read-room")).toHaveAttribute("data-room", "room-30");
    await ada.get("search").fill("be");
    await expect(ada.get("found-account")).toHaveText("Ben");
  });

  await test.step("a mention in an off-screen room shows an indicator that leads to it", async () => {
    await ada.get("search").press("Escape");
    for (const room of ["room-49", "room-10"]) {
      await ada.page.locator(`[data-testid=room-row][data-room="${room}"]`).click();
      await expect(ada.get("conversation")).toHaveAttribute("data-loaded", "true");
    }
    await ben.page.goto(`${server.url}/r/room-49`);
    await ben.get("chat-input").pressSequentially("@ad");
    await ben.get("whisper-suggestion").click();
    await ben.get("chat-input").press("Enter");
    await ada.get("unread-down").click();
    await expect(ada.page.locator('[data-testid=room-row][data-room="room-49"]')).toBeInViewport({ ratio: 1 });
  });
});
