import { expect, test } from "./dom/fixtures.ts";
import { ask, House } from "./dom/house.ts";
import type { Person } from "./dom/person.ts";

test.override({ serverOptions: { flags: ["--limits=off"] } });

const message = (person: Person, text: string) => person.get("chat-message").filter({ hasText: text });

test("a guest who reconnects with a new ID still gets messages", async ({ person, server }) => {
  const [ada, gus] = [person("Ada"), person("Gus")];
  await new House(server).settle(ada);
  const [{ room }] = (await ask(ada.page, [["make_room", { name: "den" }]])) as [{ room: { conversation: string } }];
  const post = (text: string) => ask(ada.page, [["post", { conversation: room.conversation, text }]]);
  // The server no longer accepts the guest's tokens, as after a change of its key.
  gus.page.network.rewriteSent = (frame) => frame.replace(/"(resume|guest)":"/g, "$&x");
  await gus.enter("den", "muted");
  await gus.openChat();
  await post("before");
  await expect(gus.get("chat-message")).toHaveText([/before/]);

  gus.page.network.disconnect(4008);
  await expect(gus.get("tile"), "the earlier guest still has a seat").toHaveCount(2);
  await post("after");
  await expect(gus.get("chat-message")).toHaveText([/before/, /after/]);
});

test("the host of an ephemeral room makes it persistent in its settings", async ({ person, server }) => {
  const house = new House(server);
  const [ada, ben] = [person("Ada"), person("Ben")];
  for (const one of [ada, ben]) {
    await house.settle(one, "/r/porch");
    await one.get("join-voice").click();
    await one.expectConnected();
  }
  await expect(ada.get("host-tools")).toBeVisible();
  await expect(ben.get("room-settings")).toHaveCount(0);

  const gus = person("Gus");
  await gus.enter("porch", "muted");
  await gus.openChat();

  await ada.say("Before it was permanent");
  await ada.get("room-settings").click();
  await expect(ada.get("keep-chat")).toBeChecked();
  await ada.get("keep-room").click();
  await expect(ada.get("room-title-field")).toHaveValue("porch");
  await ada.get("page-close").click();

  for (const one of [ben, gus]) {
    await expect(one.get("readers-message")).toContainText(
      /Ada made this room permanent, with its earlier messages.*kept forever/,
    );
    await expect(message(one, "Before it was permanent")).toHaveCount(1);
  }

  await ada.say("We stay here");
  for (const one of [ben, gus]) await expect(message(one, "We stay here")).toBeVisible();
  for (const one of [ada, ben]) await one.get("leave").click();
  await ben.page.reload();
  await expect(ben.get("read-room").getByTestId("chat-message").last()).toContainText("We stay here");
});

test("a promotion does not mark the messages that a participant has seen as new", async ({ person, server }) => {
  const house = new House(server);
  const [ada, ben] = [person("Ada"), person("Ben")];
  for (const one of [ada, ben]) {
    await house.settle(one, "/r/porch");
    await one.get("join-voice").click();
    await one.expectConnected();
  }
  await ben.openChat();
  await ada.say("Seen already");
  await expect(message(ben, "Seen already")).toBeVisible();

  await ada.get("room-settings").click();
  await ada.get("keep-room").click();

  await expect(ben.get("readers-message")).toBeVisible();
  await ada.get("page-close").click();
  await ada.say("Afterwards");
  await expect(message(ben, "Afterwards")).toBeVisible();
  const inOrder = ben.page.locator("[data-testid=unread-line], [data-testid=chat-message]");
  await expect(inOrder.first()).toContainText("Seen already");
});

test("unread counts sync across devices, and a mention counts in a room", async ({ person, server }) => {
  const house = new House(server);
  const [ada, ben] = [person("Ada"), person("Ben")];
  await house.settle(ada);
  await ask(ada.page, [["make_room", { name: "den" }]]);
  await house.settle(ben);
  const bensPhone = person("Ben");
  await house.signIn(bensPhone);
  const phone = bensPhone.page;

  // A direct message.
  await ada.get("new-message").click();
  await ada.get("find-people").fill("Be");
  await ada.page.locator('[data-testid=found-person][data-name="Ben"]').click();
  await ada.get("start-writing").click();
  await expect(ada.get("read-conversation")).toHaveAttribute("data-name", "Ben");
  await ada.write("one");
  await ada.write("two");
  for (const page of [ben.page, phone])
    await expect(page.getByTestId("message-row").getByTestId("unread-count")).toContainText("2");
  await expect(ada.get("latest")).toHaveText("You: two");
  await ben.get("message-row").click();
  await expect(ben.get("unread-line")).toBeVisible();
  await expect(message(ben, "two")).toBeVisible();
  for (const page of [ben.page, phone])
    await expect(page.getByTestId("message-row").getByTestId("unread-count")).toHaveCount(0);

  // A mention in a previously opened room.
  const row = (page: Person["page"]) => page.locator('[data-testid=room-row][data-room="den"]');
  await row(ben.page).click();
  await expect(ben.get("conversation")).toHaveAttribute("data-loaded", "true");
  await ben.get("home-start").click();
  await phone.reload();
  await expect(phone.getByTestId("latest")).toHaveText("two");
  await row(ada.page).click();
  await ada.write("hello all");
  for (const page of [ben.page, phone]) await expect(row(page).getByTestId("unread-dot")).toBeVisible();
  await ada.get("chat-input").pressSequentially("hello @be");
  await ada.get("whisper-suggestion").click();
  await expect(ada.get("chat-input")).toHaveValue("hello @Ben ");
  await ada.get("chat-input").press("Enter");
  for (const page of [ben.page, phone]) await expect(row(page).getByTestId("unread-count")).toContainText("1");
});

test("an update from the server leaves a user in voice in the chat that they are reading", async ({
  person,
  server,
}) => {
  const ada = person("Ada");
  await new House(server).settle(ada, "/r/porch");
  await ask(ada.page, [["make_room", { name: "den" }]]);
  await ada.get("join-voice").click();
  await ada.expectConnected();
  await ada.get("room-row").filter({ hasText: "den" }).click();
  await expect(ada.page).toHaveURL(/\/r\/den$/);

  // A new session, as after a restart, brings the same update.
  await ask(ada.page, [["change_server", { name: "The Tea House" }]]);

  await expect(ada.get("home")).toContainText("The Tea House");
  await expect(ada.page).toHaveURL(/\/r\/den$/);
});

test("a user outside voice sees that the connection is lost, until it is back", async ({ person, server }) => {
  const ada = person("Ada");
  await new House(server).settle(ada);
  await expect(ada.get("connection-notice")).toHaveCount(0);

  server.freeze();
  try {
    await expect(ada.get("connection-notice")).toHaveText("Connection lost. Reconnecting…");
  } finally {
    server.thaw();
  }
  await expect(ada.get("connection-notice")).toHaveCount(0);
});
