import { expect, test } from "./dom/fixtures.ts";
import { ask, House, idOf } from "./dom/house.ts";

test.override({ serverOptions: { flags: ["--limits=off"] } });

test("Add member has the focus, and Enter adds only a single match", async ({ person, server }) => {
  const [ada, ben, bea, wang] = [person("Ada"), person("Ben"), person("Bea"), person("王美丽")];
  const house = new House(server);
  await house.settle(ada);
  for (const one of [ben, bea, wang]) await house.signUp(one);
  await ask(ada.page, [["make_room", { name: "den", enter: "invited" }]]);
  await ada.page.goto("/r/den");
  await ada.get("room-settings").click();
  await ada.get("room-people").click();
  await expect(ada.get("room-person")).toHaveCount(1);
  await expect(ada.get("room-add")).toBeFocused();

  await ada.page.type("美丽{Enter}");
  await expect(ada.get("room-person").filter({ hasText: "王美丽" })).toBeVisible();
  await expect(ada.get("room-add")).toHaveValue("");

  await ada.page.type("be{Enter}");
  await expect(ada.get("room-add-person").first()).toBeFocused();
  await expect(ada.get("room-person")).toHaveCount(2);
  await ada.page.type("{ArrowDown}{Enter}");
  await expect(ada.get("room-person").filter({ hasText: "Ben" })).toBeVisible();
  await expect(ada.get("room-add")).toBeFocused();

  // The arrow keys pass through the section.
  await ada.get("room-log").click();
  await ada.page.type("{Home}");
  const tab = ada.get("room-people");
  while ((await tab.getAttribute("aria-selected")) !== "true") await ada.page.type("{ArrowDown}");
  await expect(ada.get("room-person")).toHaveCount(3);
  await expect(tab).toBeFocused();
});

test("previews follow a name that a ban has reset", async ({ person, server }) => {
  const [ada, ben, cy] = [person("Ada"), person("Ben"), person("Cy")];
  const house = new House(server);
  await house.settle(ada);
  for (const one of [ben, cy]) await house.signUp(one);
  const [adaId, benId, cyId] = [await idOf(ada), await idOf(ben), await idOf(cy)];
  const [, { conversation }] = (await ask(cy.page, [
    ["change_account", { name: "Insult" }],
    ["open_conversation", { users: [adaId, benId] }],
  ])) as [unknown, { conversation: { id: string } }];
  await ask(cy.page, [["post", { conversation: conversation.id, text: "hello" }]]);
  await expect(ada.get("latest")).toHaveText("Insult: hello");

  await ask(ada.page, [["ban_accounts", { users: [cyId], resetProfile: true }]]);
  await expect(ada.get("latest")).toHaveText("cy-1: hello");

  await ask(ben.page, [["post", { conversation: conversation.id, text: "@Ada hi", parseMentions: true }]]);
  await ask(ada.page, [["change_account", { name: "Eve" }]]);
  await expect(ada.get("latest")).toHaveText("Ben: @Eve hi");
  await ada.page.reload();
  await expect(ada.get("latest")).toHaveText("Ben: @Eve hi");
});

test("stacks of combining marks are cut wherever users' text is shown", async ({ person, server }) => {
  const ada = person("Ada");
  await new House(server).settle(ada);
  const stack = (letter: string, marks: number) => letter + "\u0316".repeat(marks);
  const [{ room }] = (await ask(ada.page, [
    ["make_room", { name: "den", textOnly: true, title: stack("T", 40), topic: stack("o", 100) }],
    ["change_account", { name: stack("N", 40) }],
  ])) as [{ room: { conversation: string } }];
  await ada.page.goto("/r/den");
  await ask(ada.page, [["post", { conversation: room.conversation, text: stack("m", 100) }]]);
  await expect(ada.get("chat-message")).toContainText(stack("m", 4));
  await ask(ada.page, [["edit", { conversation: room.conversation, seq: 1, text: stack("x", 100) }]]);
  for (const letter of "xToN") await expect(ada.get("home")).toContainText(stack(letter, 4));
  expect(ada.page.window.document.body.textContent).not.toMatch(/\u0316{5}/u);
});
