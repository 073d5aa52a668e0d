import { moderate } from "../src/person-menu.ts";
import { serverMenu } from "../src/server-menu.ts";
import { expect, test } from "./dom/fixtures.ts";
import { ask, House, idOf } from "./dom/house.ts";
import type { Person } from "./dom/person.ts";

async function openSection(person: Person, section: string): Promise<void> {
  await person.get("room-row").click();
  await person.get("room-settings").click();
  await person.get(`room-${section}`).click();
}

test("making a room private asks which links to keep", async ({ person, server }) => {
  const ada = person("Ada");
  await new House(server).settle(ada);
  await ask(ada.page, [["make_room", { name: "den", enter: "members" }]]);
  await ask(ada.page, [["invite", { room: "den" }]]);
  await ask(ada.page, [["set_listen_link", { room: "den", enabled: true, paused: true }]]);
  await openSection(ada, "access");
  await ada.get("room-enter-invited").check();
  await ada.get("save-room").click();
  await expect(ada.get("keep-grant")).toHaveCount(2);
  await ada.page.getByRole("checkbox", { name: "Listen link" }).check();
  await ada.get("confirm").click();
  await expect(ada.get("toast")).toHaveText("Saved.");
  await ada.get("room-readers").click();
  await expect(ada.get("grant")).toHaveAttribute("data-kind", "listen_link");
  await expect(ada.get("grant")).toContainText("Paused");
});

test("a ban offers to revoke the invite that its target came by", async ({ person, server }) => {
  const [ada, ben] = [person("Ada"), person("Ben")];
  const house = new House(server);
  await house.settle(ada);
  const [{ room }] = (await ask(ada.page, [["make_room", { name: "den" }]])) as [{ room: { conversation: string } }];
  await house.settle(ben);
  await ask(ben.page, [["post", { conversation: room.conversation, text: "spam" }]]);
  await ada.get("room-row").click();
  await ada.get("message-author").click();
  await moderate(ada, "person-ban");
  await ada.get("ban-scope-server").check();
  await ada.get("revoke-known").check();
  await ada.get("confirm").click();
  await expect(ada.get("confirm-dialog")).toHaveCount(0);
  expect(await ask(ada.page, [["links", {}]])).toEqual([{ links: [] }]);
});

test("a host removes a moderator from a room that keeps moderators out", async ({ person, server }) => {
  const [ada, ben, mo] = [person("Ada"), person("Ben"), person("Mo")];
  const house = new House(server);
  for (const member of [ada, ben, mo]) await house.settle(member);
  const user = await idOf(mo);
  await ask(ada.page, [
    ["change_person", { user, role: "moderator" }],
    ["make_room", { name: "vault", enter: "invited" }],
    ["set_room_role", { room: "vault", user: await idOf(ben), role: "host" }],
    ["set_room_role", { room: "vault", user, role: "speaker" }],
  ]);
  await openSection(ben, "access");
  await ben.get("room-exclude").check();
  await ben.get("save-room").click();
  await expect(ben.get("keep-reader")).toHaveAccessibleName(/^Mo.*Server moderator/);
  await ben.get("confirm").click();
  await expect(ben.get("toast")).toHaveText("Saved.");
  await ben.get("room-people").click();
  await expect(ben.page.locator("[data-name=Mo]").getByTestId("room-role")).toBeEnabled();
  await ben.get("room-readers").click();
  const row = ben.page.locator("[data-testid=reader][data-name=Mo]");
  await row.getByTestId("remove-reader").click();
  await ben.get("confirm").click();
  await expect(row).toHaveCount(0);
});

test("a moderator's invites can be kept when they lose their rights, or restored later", async ({ person, server }) => {
  const [ada, mo] = [person("Ada"), person("Mo")];
  const house = new House(server);
  for (const member of [ada, mo]) await house.settle(member);
  await ask(ada.page, [["change_person", { user: await idOf(mo), role: "moderator" }]]);
  const invite = ["make_link", { kind: "invite" }] as const;
  await ask(mo.page, [invite, invite]);
  await serverMenu(ada, "people");
  await ada.get("manage").click();
  await ada.get("account-role").selectOption("member");
  await expect(ada.get("keep-grant")).toHaveCount(2);
  await ada.get("confirm-cancel").click();
  await expect(ada.get("account-role")).toHaveValue("moderator");
  await ada.get("toggle-account").click();
  await ada.get("keep-grant").first().check();
  await ada.get("confirm").click();
  await expect(ada.get("toggle-account")).toContainText("Enable");
  await ada.get("house-invitations").click();
  await expect(ada.get("open-link")).toContainText([/by Ada/, /Suspended.*by Mo/s, /by Ada.*1 use/s]);
  await ada.get("adopt-grant").click();
  await expect(ada.get("open-link").filter({ hasText: "by Ada" })).toHaveCount(3);
});

test("another expiry replaces an invite, unless it was copied", async ({ person, server }) => {
  const ada = person("Ada");
  await new House(server).settle(ada);
  await ask(ada.page, [["make_room", { name: "den", enter: "members" }]]);
  await ada.get("room-row").click();
  await ada.get("room-invite").click();
  await ada.get("invite-guest").click();
  await expect(ada.get("invite-end")).toBeEnabled();
  async function expireAfter(label: string, valid: number): Promise<void> {
    const earlier = await ada.get("invite-link").inputValue();
    await ada.get("invite-end").selectOption({ label });
    await expect(ada.get("invite-link")).not.toHaveValue(earlier);
    await expect(ada.get("invite-end")).toBeEnabled();
    expect(await ask(ada.page, [["room_access", { room: "den" }]])).toMatchObject([{ grants: Array(valid).fill({}) }]);
  }
  await expireAfter("1 year", 1);
  await expireAfter("1 hour", 1);
  await ada.get("invite-copy").click();
  await expireAfter("1 year", 2);
  await expect(ada.get("invite-earlier")).toBeVisible();
});

test("room settings follow other changes, and keep an excluded moderator's link", async ({ person, server }) => {
  const [ada, mo] = [person("Ada"), person("Mo")];
  const house = new House(server);
  for (const member of [ada, mo]) await house.settle(member);
  await ask(ada.page, [
    ["change_person", { user: await idOf(mo), role: "moderator" }],
    ["make_room", { name: "den", enter: "invited" }],
  ]);
  await openSection(ada, "access");
  await ada.get("save-room").click();
  await expect(ada.get("toast")).toHaveText("Saved.");
  await ada.get("room-limit").fill("8");
  await ask(mo.page, [
    ["change_room", { room: "den", enter: "link" }],
    ["set_listen_link", { room: "den", enabled: true }],
  ]);
  await expect(ada.get("room-enter-link")).toBeChecked();
  await expect(ada.get("room-limit")).toHaveValue("8");

  await ada.get("room-enter-invited").check();
  await ada.get("room-exclude").check();
  await ada.get("save-room").click();
  await ada.page.getByRole("checkbox", { name: "Listen link by Mo" }).check();
  await ada.get("confirm").click();
  await expect(ada.get("unsaved")).toHaveText("");
  await ada.get("room-readers").click();
  await expect(ada.get("grant")).toContainText("by Ada");
  await expect(ada.get("grant")).not.toContainText("Suspended");
});

test("demoting a group of hosts offers to keep their links", async ({ person, server }) => {
  const [ada, ben] = [person("Ada"), person("Ben")];
  const house = new House(server);
  for (const member of [ada, ben]) await house.settle(member);
  const [{ group }] = (await ask(ada.page, [["make_group", { name: "Team" }]])) as [{ group: { id: string } }];
  await ask(ada.page, [
    ["change_group", { group: group.id, add: [await idOf(ben)] }],
    ["make_room", { name: "den", enter: "invited" }],
    ["set_room_group", { room: "den", group: group.id, role: "host" }],
  ]);
  await ask(ben.page, [["invite", { room: "den" }]]);
  await openSection(ada, "people");
  await ada.get("room-group-role").selectOption("speaker");
  await expect(ada.get("keep-grant")).toHaveAccessibleName(/by Ben/);
});

test("demoting a host in voice lists their links, and removing them those that they know", async ({
  person,
  server,
}) => {
  const [ada, ben] = [person("Ada"), person("Ben")];
  const house = new House(server);
  for (const one of [ada, ben]) await house.settle(one);
  await ask(ada.page, [
    ["make_room", { name: "den", enter: "invited" }],
    ["set_room_role", { room: "den", user: await idOf(ben), role: "host" }],
    ["set_listen_link", { room: "den", enabled: true }],
  ]);
  await openSection(ada, "readers");
  await ada.get("remove-reader").click();
  await expect(ada.get("revoke-known")).toHaveCount(1);

  await ask(ada.page, [["set_listen_link", { room: "den", enabled: false }]]);
  await ask(ben.page, [["invite", { room: "den" }]]);
  for (const one of [ada, ben]) {
    await one.page.goto("/r/den");
    await one.get("join-voice").click();
    await one.expectConnected();
  }
  await ada.openMenu(ben);
  await moderate(ada, "person-role-speaker");
  await ada.get("keep-grant").check();
  await ada.get("confirm").click();
  await expect(ada.tile(ben)).toHaveAttribute("data-role", "speaker");
  const [kept] = await ask(ada.page, [["access_grants", {}]]);
  expect(kept).toMatchObject({ issued: [{ kind: "invitation" }, { kind: "sign_up_link" }] });
});

test("a member leaves a room that is not private, and a reset name changes in open chats", async ({
  person,
  server,
}) => {
  const [ada, ben] = [person("Ada"), person("Ben")];
  const house = new House(server);
  await house.settle(ada);
  const [{ room }] = (await ask(ada.page, [["make_room", { name: "den" }]])) as [{ room: { conversation: string } }];
  await house.settle(ben);
  const [user, { conversation }] = [await idOf(ben), room];
  await ask(ada.page, [["set_room_role", { room: "den", user, role: "host" }]]);
  await ben.get("room-row").click({ button: "right" });
  await expect(ben.get("menu-room-settings")).toBeVisible();
  await ben.get("menu-leave-room").click();
  await expect(ben.get("confirm-dialog")).toContainText("stays in your list");
  await ben.get("confirm").click();
  await ben.get("room-row").click({ button: "right" });
  await expect(ben.get("menu-invite")).toBeVisible();
  await expect(ben.get("menu-room-settings")).toHaveCount(0);
  await expect(ben.get("menu-leave-room")).toHaveCount(0);

  await ada.get("room-row").click();
  await ask(ben.page, [["post", { conversation, text: "hello" }]]);
  await ask(ada.page, [["post", { conversation, text: "@Ben no", parseMentions: true }]]);
  const mention = ada.page.locator(".mention");
  await expect(mention).toHaveText("@Ben");
  await ask(ada.page, [["change_person", { user, resetProfile: true }]]);
  await expect(mention).toHaveText(/@ben-\d/u);
  await expect(ada.get("message-author").first()).toHaveText(/ben-\d/u);
});

test("a host is warned when the list of readers may be incomplete", async ({ person, server }) => {
  const ada = person("Ada");
  ada.page.network.rewriteReceived = (frame) => frame.replace('"readers":[', '"incomplete":true,"readers":[');
  await new House(server).settle(ada);
  await ask(ada.page, [["make_room", { name: "vault", enter: "members" }]]);
  await openSection(ada, "readers");
  await expect(ada.get("access-incomplete")).toContainText("people may be missing");
  await ada.get("room-access").click();
  await ada.get("room-enter-invited").check();
  await ada.get("save-room").click();
  await expect(ada.get("confirm-dialog").getByRole("alert")).toContainText("people may be missing");
});

test("deleting a private room leaves no call that others could see", async ({ person, server }) => {
  const [ada, ben, cleo] = [person("Ada"), person("Ben"), person("Cleo")];
  const house = new House(server);
  for (const member of [ada, ben, cleo]) await house.settle(member);
  await ask(ben.page, [
    ["make_room", { name: "surprise", enter: "invited" }],
    ["set_room_role", { room: "surprise", user: await idOf(cleo), role: "speaker" }],
  ]);
  for (const member of [ada, ben, cleo]) {
    await member.page.goto("/r/surprise");
    await member.get("join-voice").click();
    await member.expectConnected();
  }
  await ben.get("room-settings").click();
  await ben.get("remove-room").click();
  await expect(ben.get("confirm-dialog")).toContainText("disconnected");
  await ben.get("remove-room-for-ever").click();
  await expect(ben.get("remove-room-problem"), "an owner outranks the host").toContainText("leave voice first: Ada.");

  await ada.get("leave").click();
  await expect.poll(() => ask(ben.page, [["rooms", {}]])).toMatchObject([{ rooms: [{ participants: 1 }] }]);
  await ben.get("remove-room").click();
  await ben.get("remove-room-for-ever").click();
  await expect.poll(() => ask(ada.page, [["rooms", {}]])).toEqual([{ rooms: [] }]);
  for (const { page } of [ada, cleo])
    await expect(page.getByTestId("room-deleted")).toHaveText("surprise was deleted.");
  await expect(ada.get("chat-input")).toHaveCount(0);
});
