import { expect, test } from "../src/fixtures.ts";

test("chat: delivery, history, links, markup and unread count", async ({ person, room }) => {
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
