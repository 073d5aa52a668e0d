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

test("new messages appear after a purge of unread ones, and a refused one says why", async ({ person, server }) => {
  const [ada, ben, cy] = [await person("Ada"), await person("Ben", { viewport }), await person("Cy")];
  const house = new House(server);
  for (const one of [ada, ben, cy]) await house.settle(one);
  const [{ room }] = (await ask(ada.page, [["make_room", { name: "den", textOnly: true }]])) as [
    { room: { conversation: string } },
  ];
  const post = (text: string, reply?: number): [string, object] => [
    "post",
    { conversation: room.conversation, text, reply },
  ];
  await ask(ada.page, [post("The rules")]);
  await ben.page.goto(`${server.url}/r/den`);
  await expect(ben.get("chat-message")).toHaveCount(1);
  await ben.page.goto("about:blank");
  const junk = Array.from({ length: 60 }, () => post("Free coins"));
  const [{ account }] = (await ask(cy.page, [["account", {}], ...junk])) as [{ account: { id: string } }];
  await ask(ada.page, [post("Stop it", 30), ["purge_users", { users: [account.id], since: 0 }]]);

  await ben.page.goto(`${server.url}/r/den`);
  await expect(ben.get("chat-message")).toHaveCount(2);
  await ask(ada.page, [post("All clear")]);
  await expect(ben.get("chat-message").last()).toContainText("All clear");
  await ben.page.getByRole("button", { name: "This message was deleted" }).click();
  await expect(ben.get("toast")).toContainText("no longer exists");
  await ask(ada.page, [post("Carry on")]);
  await expect(ben.get("chat-message").last()).toContainText("Carry on");

  await ask(cy.page, [["set_privacy", { refuseDirect: true }]]);
  const [{ conversation }] = (await ask(ben.page, [["open_conversation", { user: account.id }]])) as [
    { conversation: { id: string } },
  ];
  await ben.page.goto(`${server.url}/c/${conversation.id}`);
  await ben.get("chat-input").fill("Hello");
  await ben.get("chat-input").press("Enter");
  await expect(ben.get("chat-messages").getByRole("alert")).toContainText("doesn’t accept direct messages from you");
});

test("a moderator bans a member who came by an owner's invite, and sees them return", async ({ person, server }) => {
  const [ada, mo, cy] = [await person("Ada", { viewport }), await person("Mo", { viewport }), await person("Cy")];
  const house = new House(server);
  for (const one of [ada, mo, cy]) await house.settle(one);
  const [{ account }] = (await ask(mo.page, [["account", {}]])) as [{ account: { id: string } }];
  await ask(ada.page, [
    ["change_server", { registration: "approve" }],
    ["change_person", { user: account.id, role: "moderator" }],
  ]);
  await ask(cy.page, [
    ["whisper", { to: account.id, text: "Free coins" }],
    ["make_room", { name: "den", enter: "members" }],
    ["invite", { room: "den" }],
  ]);
  await cy.page.goto("about:blank");
  const signUp = (login: string) =>
    fetch(`${server.url}/v1/account/sign_up`, {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      body: JSON.stringify({ login, name: login, password: "open sesame" }),
    });
  await signUp("before");

  await serverMenu(mo, "people");
  await mo.page.getByLabel("Select Cy").click();
  await mo.get("ban-selected").click();
  await expect(mo.get("keep-grant")).toHaveCount(1);
  await expect(mo.get("revoke-known")).toHaveCount(0);
  await mo.get("confirm").click();
  const banned = mo.page.locator("[data-testid=account][data-state=disabled]");
  await expect(banned).toBeVisible();
  await signUp("later");
  await expect(mo.get("waiting-person").filter({ hasText: "Possible ban evasion" })).toHaveText([/later/u]);
  await banned.getByTestId("manage").click();
  await mo.get("reset-profile").click();
  await mo.get("confirm").click();

  await mo.get("house-invitations").click();
  await expect(mo.get("open-link")).toContainText(["Only an owner"]);
  await expect(mo.get("end-link")).toHaveCount(0);
  await mo.get("page-close").click();
  await expect(mo.get("message-row")).toContainText(/cy-\d/u);

  cy.watch.allow(/status of 40[13]/u);
  await cy.page.goto(server.url);
  await expect(cy.get("open-sign-in")).toBeVisible();
});
