import { expect, test } from "../src/fixtures.ts";
import { ask, House } from "../src/house.ts";

test("chat: delivery, history, links, markup and unread count", { tag: "@quick" }, async ({ person, room }) => {
  const [ada, ben] = [await person("Ada"), await person("Ben")];
  await ada.enter(room, "listen");

  await test.step("a late joiner sees the history", async () => {
    await ada.say("before you came");
    await ben.enter(room, "listen");
    await ben.openChat();
    await expect(ben.get("chat-message")).toContainText("before you came");
  });

  await test.step("messages are delivered, links are clickable and markup is escaped", async () => {
    await ada.say("see https://example.org/a?b=1, <b>not bold</b> 你好");
    const own = ada.get("chat-message").last();
    await expect(own).toContainText("see ");
    await expect(own).toHaveAttribute("data-own", "true");
    await expect(own).toHaveAttribute("data-status", "sent");

    await expect(ben.get("chat-message")).toHaveCount(2);
    const message = ben.get("chat-message").last();
    await expect(message).toHaveAttribute("data-author", "Ada");
    await expect(message).toContainText("<b>not bold</b> 你好");
    const link = message.getByRole("link");
    await expect(link).toHaveAttribute("href", "https://example.org/a?b=1");
    await expect(link).toHaveAttribute("target", "_blank");
    await expect(link).toHaveAttribute("rel", /noopener/);
  });

  await test.step("unread messages are counted until the chat is opened", async () => {
    await ben.get("chat-toggle").click();
    await expect(ben.get("chat")).toBeHidden();
    await ada.say("one");
    await ada.say("two");
    await expect(ben.get("chat-unread")).toHaveText("2");
    await ben.openChat();
    await expect(ben.get("chat-message")).toHaveText([/before/, /see/, /one/, /two/]);
    await expect(ben.get("chat-unread")).toHaveCount(0);
  });
});

test("a whisper reaches only its recipient, is labeled, and has one-click reply", async ({ person, room }) => {
  const [ada, ben, cleo] = [await person("Ada"), await person("Ben"), await person("Cleo")];
  for (const someone of [ada, ben, cleo]) await someone.enter(room, "listen");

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

  await test.step("/w starts a whisper", async () => {
    await ada.say("/w Ben psst");
    await expect(ben.get("whisper-message")).toHaveCount(3);
    await expect(ben.get("whisper-message").last()).toContainText("psst");
    await expect(ben.get("whisper-message").last()).not.toContainText("/w");
    await expect(ada.get("whisper-message").last()).toContainText("psst");
    await expect(ada.get("whisper-message").last()).toHaveAttribute("data-status", "delivered");
    await expect(cleo.get("whisper-message")).toHaveCount(0);
  });

  await test.step("the message after a pasted /w is private too", async () => {
    await ada.say("one more thing");
    await expect(ben.get("whisper-message").last()).toContainText("one more thing");
    await ada.get("chat-input").press("Escape");
  });

  await test.step("the / menu lists /w, and an unknown command is posted only after confirmation", async () => {
    const field = ada.get("chat-input");
    await field.fill("/");
    await expect(ada.get("whisper-suggestion")).toContainText("/w");
    await ada.say("/dm Ben private");
    await expect(ada.get("confirm-dialog")).toContainText("Unknown command /dm");
    await ada.page.keyboard.press("Enter"); // on Cancel
    await expect(field).toBeFocused();
    await expect(field).toHaveValue("/dm Ben private");
    await ada.say("/shrug");
    await ada.get("confirm").click();
    await expect(cleo.get("chat-message")).toHaveText([/for all/, /\/shrug/]);
  });
});

test.describe("in a persistent room", () => {
  test.use({ serverOptions: {} });

  test("a guest who reconnects with a new ID still gets messages", async ({ person, server }) => {
    const [ada, gus] = [await person("Ada"), await person("Gus")];
    await new House(server).settle(ada);
    const [{ room }] = (await ask(ada.page, [["make_room", { name: "den" }]])) as [{ room: { conversation: string } }];
    const post = (text: string) => ask(ada.page, [["post", { conversation: room.conversation, text }]]);
    let disconnect = () => Promise.resolve();
    // The server no longer accepts the guest's tokens, as after a change of its key.
    await gus.page.routeWebSocket(/\/v1\/signal/, (socket) => {
      const upstream = socket.connectToServer();
      socket.onMessage((frame) => upstream.send(String(frame).replace(/"(resume|guest)":"/g, "$&x")));
      disconnect = () => socket.close({ code: 4008 });
    });
    await gus.enter("den", "muted");
    await gus.openChat();
    await post("before");
    await expect(gus.get("chat-message")).toHaveText([/before/]);

    await disconnect();
    await expect(gus.get("tile"), "the earlier guest still has a seat").toHaveCount(2);
    await post("after");
    await expect(gus.get("chat-message")).toHaveText([/before/, /after/]);
  });
});
