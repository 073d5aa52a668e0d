import { expectAccessible } from "../src/accessible.ts";
import { expect, test } from "../src/fixtures.ts";
import { ask, House } from "../src/house.ts";
import { serverMenu } from "../src/server-menu.ts";

const viewport = { width: 1280, height: 800 };

// Accounts are per server, so each test starts its own.
test.use({ serverOptions: { flags: ["--limits=off"] } });

test("a raid is cleaned up from the Members page", async ({ person, server }) => {
  const [ada, ben] = [await person("Ada", { viewport }), await person("Ben", { viewport })];
  const house = new House(server);
  await house.settle(ada);
  const [{ room }, { secret }] = (await ask(ada.page, [
    ["make_room", { name: "den", textOnly: true }],
    ["make_link", { kind: "invite" }],
  ])) as [{ room: { conversation: string } }, { secret: string }];
  const { conversation } = room;
  await ask(ada.page, [["post", { conversation, text: "The rules" }]]);
  await ada.page.goto(`${server.url}/r/den`);
  await house.settle(ben, "/r/den");
  const [{ account }] = (await ask(ben.page, [["account", {}]])) as [{ account: { id: string } }];

  for (const n of [1, 2, 3, 4]) {
    const send = async (path: string, body: object, token?: string): Promise<unknown> => {
      const headers = { "Content-Type": "application/json", ...(token && { Authorization: `Bearer ${token}` }) };
      return (await fetch(`${server.url}/v1/${path}`, { method: "POST", headers, body: JSON.stringify(body) })).json();
    };
    const signUp = { login: `raider${n}`, name: `Raider ${n}`, password: "open sesame", link: secret };
    const { token } = (await send("account/sign_up", signUp)) as { token: string };
    const call = async (method: string, params: object) =>
      expect(await send("rpc", { jsonrpc: "2.0", id: 1, method, params }, token)).toHaveProperty("result");
    await call("react", { conversation, seq: 1, emoji: "💩" });
    await call("whisper", { to: account.id, text: "Free coins" });
    for (let i = 0; i < 15; i++) await call("post", { conversation, text: `Free coins ${i}` });
  }

  await test.step("View reactions names everyone, and a moderator removes one", async () => {
    const rules = ada.get("chat-message").filter({ hasText: "The rules" });
    await rules.hover();
    await rules.getByTestId("message-more").click();
    await ada.get("message-reactions").click();
    await expect(ada.get("reacted")).toContainText(["Raider 1", "Raider 2", "Raider 3", "Raider 4"]);
    await expectAccessible(ada.page);
    await ada.page.getByRole("button", { name: "Remove the 💩 of Raider 2" }).click();
    await expect(ada.get("reacted")).toHaveCount(3);
    await ada.page.keyboard.press("Escape");
  });

  await test.step("a range or a whole invite is selected and banned", async () => {
    await ben.page.reload(); // loads only the raid's messages
    await expect(ben.get("chat-message").last()).toContainText("Free coins");
    await expect(ben.get("home")).toContainText("Raider 1");
    await serverMenu(ada, "people");
    await ada.get("account-order").selectOption("invite");
    await expect(ada.get("invite-group")).toHaveCount(3);
    await ada.get("select-account").first().click();
    await ada
      .get("select-account")
      .nth(2)
      .click({ modifiers: ["Shift"] });
    await expect(ada.get("selected-count")).toHaveText("3 selected");
    await ada.get("select-invite").first().click();
    await expect(ada.get("selected-count")).toHaveText("4 selected");
    await expectAccessible(ada.page);
    await ada.get("ban-selected").click();
    await expect(ada.get("confirm-dialog")).toContainText("Ban 4 members");
    await expect(ada.get("ban-names")).toContainText(/raider/iu);
    await ada.get("confirm").click();
    await expect(ada.page.locator("[data-testid=account][data-state=disabled]")).toHaveCount(4);
    await expect(ben.get("chat-message")).toHaveText([/The rules/u]);
    await expect(ben.get("reaction")).toHaveCount(0);
    await expect(ben.get("home")).not.toContainText(/raider/iu);
  });

  await test.step("a member leaves a private room, and refuses group chats", async () => {
    await ask(ada.page, [
      ["make_room", { name: "vault", enter: "invited" }],
      ["set_room_role", { room: "vault", user: account.id, role: "speaker" }],
    ]);
    const row = ben.get("room-row").filter({ hasText: "vault" });
    await ben.page.goto(`${server.url}/r/vault`);
    await ben.get("join-voice").click();
    await expect(ben.get("mute").first()).toBeVisible();
    await row.click({ button: "right" });
    await ben.get("menu-leave-room").click();
    await ben.get("confirm").click();
    await expect(row).toHaveCount(0);
    await ben.get("home-settings").click();
    await ben.get("settings-privacy").click();
    await ben.get("settings-refuseGroups").uncheck();
    await ben.page.reload();
    await ben.get("home-settings").click();
    await ben.get("settings-privacy").click();
    await expect(ben.get("settings-refuseGroups")).not.toBeChecked();
    await expect(ben.get("settings-refuseDirect")).toBeChecked();
  });
});
