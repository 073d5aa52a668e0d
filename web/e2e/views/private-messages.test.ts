import { accessToken, API_KEY } from "../src/access-token.ts";
import { moderate } from "../src/person-menu.ts";
import { expect, test } from "./dom/fixtures.ts";
import { ask, House } from "./dom/house.ts";

test.override({ serverOptions: { flags: [`--api-key=${API_KEY.id}:${API_KEY.secret}`, "--allow-guests"] } });

test("a whisper reaches only its recipient, is labeled, and has one-click reply", async ({ person }) => {
  const [ada, ben, cleo] = [person("Ada"), person("Ben"), person("Cleo")];
  for (const someone of [ada, ben, cleo]) await someone.enter("den", "listen");

  await ada.openMenu(ben);
  await ada.get("person-whisper").click();
  await expect(ada.get("whisper-target")).toContainText("Ben");
  await ada.get("chat-input").fill("between us");
  await ada.get("chat-input").press("Enter");
  const sent = ada.get("whisper-message");
  await expect(sent).toHaveAttribute("data-own", "true");
  await expect(sent).toHaveAttribute("data-status", "delivered");

  await ben.openChat();
  await expect(ben.get("whisper-message")).toHaveAttribute("data-author", "Ada");
  await expect(ben.get("whisper-message")).toContainText("between us");
  await ben.get("whisper-reply").click();
  await ben.get("chat-input").fill("and back");
  await ben.get("chat-input").press("Enter");
  await expect(ada.get("whisper-message").last()).toContainText("and back");

  await ada.get("whisper-cancel").click();
  await ada.say("for all");
  await cleo.openChat();
  await expect(cleo.get("chat-message")).toHaveText([/for all/]);
  await expect(cleo.get("whisper-message")).toHaveCount(0);

  // /w starts a whisper.
  await ada.say("/w Ben psst");
  await expect(ben.get("whisper-message")).toHaveCount(3);
  await expect(ben.get("whisper-message").last()).toContainText("psst");
  await expect(ben.get("whisper-message").last()).not.toContainText("/w");
  await expect(ada.get("whisper-message").last()).toContainText("psst");
  await expect(ada.get("whisper-message").last()).toHaveAttribute("data-status", "delivered");
  await expect(cleo.get("whisper-message")).toHaveCount(0);

  // The message after a pasted /w is private too.
  await ada.say("one more thing");
  await expect(ben.get("whisper-message").last()).toContainText("one more thing");
  await ada.get("chat-input").press("Escape");

  // The / menu lists /w, and an unknown command is posted only after confirmation.
  const field = ada.get("chat-input");
  await field.fill("/");
  await expect(ada.get("whisper-suggestion")).toContainText("/w");
  await ada.say("/dm Ben private");
  await expect(ada.get("confirm-dialog")).toContainText("Unknown command /dm");
  await ada.page.type("{Enter}"); // on Cancel
  await expect(field).toBeFocused();
  await expect(field).toHaveValue("/dm Ben private");
  await ada.say("/shrug");
  await ada.get("confirm").click();
  await expect(cleo.get("chat-message")).toHaveText([/for all/, /\/shrug/]);
});

test("a move by a host keeps the next message private", async ({ person }) => {
  const ada = person("Ada", { token: accessToken("ada", "Ada", "host") });
  const [ben, cem] = [person("Ben"), person("Cem")];
  await ada.enter("den");
  await ben.enter("den");
  await cem.enter("games");
  await ben.openMenu(ada);
  await ben.get("person-whisper").click();
  await ada.openMenu(ben);
  await moderate(ada, "person-move");
  await ada.get("move-other").fill("games");
  await ada.get("move-go").click();
  await expect(ben.get("brought")).toBeVisible();
  await ben.say("psst");
  await ada.openChat();
  await expect(ada.get("whisper-message")).toHaveText([/psst/]);
});

test("a whisper to an account appears once in the room and in their direct messages", async ({ person, server }) => {
  const house = new House(server);
  const [ada, guest] = [person("Ada"), person("Gus")];
  await house.settle(ada);
  await ask(ada.page, [["make_room", { name: "den" }]]);
  await ada.page.locator('[data-testid=room-row][data-room="den"]').click();
  await ada.get("join-voice").click();
  await ada.expectConnected();
  await guest.open("den");
  await expect(guest.get("lobby-inside")).toContainText("Ada");
  await guest.join("listen");
  await guest.say("for all");
  await expect(ada.get("chat-message")).toHaveText([/for all/]);
  await guest.say("/w Ada psst");
  await expect(guest.get("whisper-message")).toHaveAttribute("data-status", "delivered");
  await expect(ada.get("whisper-message")).toHaveCount(1);
  await ada.page.locator('[data-testid=message-row][data-name="Gus (guest)"]').click();
  await expect(ada.get("chat-message").filter({ hasText: "psst" })).toHaveCount(1);
  await ada.write("and back");
  await expect(guest.get("whisper-message").last()).toContainText("and back");
});
