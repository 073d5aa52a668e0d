import { serverMenu } from "../src/server-menu.ts";
import { expect, test } from "./dom/fixtures.ts";
import { ask, House, PASSWORD } from "./dom/house.ts";

test.override({ serverOptions: { flags: ["--limits=off"] } });

test("new messages appear after a purge of unread ones, and a refused one says why", async ({ person, server }) => {
  const [ada, ben, cy] = [person("Ada"), person("Ben"), person("Cy")];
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
  await ben.page.goto("/r/den");
  await expect(ben.get("chat-message")).toHaveCount(1);
  ben.page.close();
  const junk = Array.from({ length: 60 }, () => post("Free coins"));
  const [{ account }] = (await ask(cy.page, [["account", {}], ...junk])) as [{ account: { id: string } }];
  await ask(ada.page, [post("Stop it", 30), ["purge_users", { users: [account.id], since: 0 }]]);

  await ben.page.goto("/r/den");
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
  await ben.page.goto(`/c/${conversation.id}`);
  await ben.get("chat-input").fill("Hello");
  await ben.get("chat-input").press("Enter");
  await expect(ben.get("chat-messages").getByRole("alert")).toContainText("doesn’t accept direct messages from you");
});

test("a moderator bans a member who came by an owner's invite, and sees them return", async ({ person, server }) => {
  const [ada, mo, cy] = [person("Ada"), person("Mo"), person("Cy")];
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
  cy.page.close();
  const signUp = (login: string) =>
    fetch(`${server.url}/v1/account/sign_up`, {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      body: JSON.stringify({ login, name: login, password: PASSWORD }),
    });
  await signUp("before");

  await serverMenu(mo, "people");
  await mo.page.getByLabel("Select Cy").click();
  await mo.get("ban-selected").click();
  await expect(mo.get("keep-grant")).toHaveCount(1);
  await expect(mo.get("revoke-known")).not.toBeChecked();
  await mo.get("ban-reason").fill("Coin spam");
  await mo.get("confirm").click();
  const banned = mo.page.locator("[data-testid=account][data-state=disabled]");
  await expect(banned).toBeVisible();
  await signUp("later");
  await expect(mo.get("waiting-person").filter({ hasText: "Possible ban evasion" })).toHaveText([/later/u]);
  await banned.getByTestId("manage").click();
  await mo.get("reset-profile").click();
  await mo.get("confirm").click();

  await mo.page.getByRole("tab", { name: "Bans" }).click();
  await expect(banned.getByTestId("row-note")).toHaveText(/^Banned by Mo · .+ · Reason: Coin spam$/u);

  await mo.get("house-invitations").click();
  await expect(mo.get("open-link")).toContainText(["by Ada"]);
  await expect(mo.get("end-link")).toHaveCount(1);
  await mo.get("page-close").click();
  await expect(mo.get("message-row")).toContainText(/cy-\d/u);

  await cy.page.goto("/");
  await expect(cy.get("open-sign-in")).toBeVisible();
});

test("participants learn that a restart has unlocked their room", async ({ person, server }) => {
  const ada = person("Ada");
  await ada.enter("den");
  await ada.get("host-tools").click();
  await ada.get("lock").click();
  await expect(ada.get("room-locked")).toBeVisible();

  await server.stop();
  await server.start();

  await expect(ada.get("banner")).toContainText("no longer locked");
  await ada.get("banner").getByRole("button").click();
  await expect(ada.page.getByText("no longer locked")).toHaveCount(0);
});
