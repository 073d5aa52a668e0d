import { violations } from "../src/accessible.ts";
import { expect, test } from "../src/fixtures.ts";
import { expectToHear, expectToHearEachOther } from "../src/hearing.ts";
import { moderate } from "../src/person-menu.ts";
import { newRoomKey } from "../src/room-key.ts";

test("a host removes someone and changes the link, and the others talk on", async ({ person, server, room }) => {
  const old = newRoomKey();
  const [ada, ben, eve] = [await person("Ada"), await person("Ben"), await person("Eve")];
  const seen: string[] = [];
  for (const { page } of [ada, ben, eve])
    page.on("websocket", (socket) => socket.on("framesent", ({ payload }) => seen.push(String(payload))));
  for (const someone of [ada, ben, eve]) await someone.enter(room, "talk", old);
  await ada.say("said before");
  await expectToHear(ben, [ada.tone, eve.tone]);

  await ada.openMenu(eve);
  await moderate(ada, "person-change-link");
  await expect(ada.get("link-recipient")).toHaveAttribute("data-name", "Ben");
  await expect(ada.get("link-recipient")).toBeChecked();
  expect(await violations(ada.page)).toEqual([]);
  await ada.get("change-link-confirm").click();

  await expect(eve.get("ended")).toHaveAttribute("data-reason", "key_changed");
  await expect(ben.page).not.toHaveURL(new RegExp(old));
  const link = ben.page.url();
  await expect(ada.page).toHaveURL(link);
  await expectToHearEachOther(ada, ben);
  await ada.get("copy-link").click();
  await expect(ada.get("invite-link")).toHaveValue(link);
  await ada.page.keyboard.press("Escape");

  await test.step("the old link is refused", async () => {
    await eve.page.reload();
    await eve.get("join").click();
    await expect(eve.get("ended")).toHaveAttribute("data-reason", "key_changed");
  });

  await test.step("a reload keeps the new link and the whole chat", async () => {
    await ada.say("said after");
    await ben.page.reload();
    await ben.openChat();
    await expect(ben.get("chat-message")).toContainText(["said before", "said after"]);
    await expectToHearEachOther(ada, ben);
  });

  await test.step("someone who is not selected needs the new link", async () => {
    await ada.get("host-tools").click();
    await ada.get("change-link").click();
    await ada.get("link-recipient").uncheck();
    await ada.get("change-link-confirm").click();
    await expect(ben.get("ended")).toHaveAttribute("data-reason", "key_changed");
    await expect(ada.page).not.toHaveURL(link);
    await ben.page.goto("about:blank");
    await ben.enter(room, "talk", ada.page.url().slice(-22));
    await expectToHearEachOther(ada, ben);
  });

  const newest = ada.page.url();
  await test.step("an old link does not reopen the empty room", async () => {
    for (const someone of [ben, ada]) {
      await someone.get("leave").click();
      await expect(someone.get("room")).toBeHidden();
    }
    // The server refuses Eve. Ada's browser does so by itself.
    for (const someone of [eve, ada]) {
      const joins = () => seen.filter((frame) => frame.includes('"method":"join"')).length;
      const before = joins();
      await someone.page.goto("about:blank");
      await someone.page.goto(link.slice(0, -22) + old);
      await someone.get("join").click();
      await expect(someone.get("ended")).toHaveAttribute("data-reason", "key_changed");
      expect(joins() > before).toBe(someone === eve);
    }
  });

  const everything = [...seen, server.log].join("\n");
  for (const key of [link, newest]) expect(everything).not.toContain(key.slice(-22));
});
