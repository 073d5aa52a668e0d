import { violations } from "../src/accessible.ts";
import { expect, test } from "../src/fixtures.ts";
import { ask, House, password } from "../src/house.ts";

const WIDE = { width: 1280, height: 720 };
const PHONE = { width: 390, height: 780 };

test.use({ serverOptions: {} });

test("a room is made permanent with its chat, and limiting it removes the guest who hosts it", async ({
  person,
  server,
}) => {
  const house = new House(server);
  const [ada, gus] = [await person("Ada", { viewport: WIDE }), await person("Gus", { viewport: PHONE })];
  await gus.enter("porch", "muted");
  await gus.openChat();
  await gus.say("I was here first");
  await house.settle(ada, "/r/porch");
  await ada.get("join-voice").click();
  await ada.expectConnected();

  await ada.get("room-settings").click();
  expect(await violations(ada.page)).toEqual([]);
  await expect(ada.get("keep-enter-link")).toBeChecked();
  await ada.get("keep-room").click();
  await expect(gus.page.getByText("This room is now permanent").first()).toBeVisible();
  await expect(gus.get("readers-message")).toContainText("Ada made this room permanent");
  await expect(gus.get("chat-message")).toHaveText([/I was here first/]);

  await ada.get("room-access").click();
  await ada.get("room-enter-members").check();
  await ada.get("save-room").click();
  await expect(ada.page.getByRole("checkbox", { name: /^Gus/ })).not.toBeChecked();
  await ada.get("confirm").click();
  await expect(gus.page.getByRole("heading", { name: "You were removed" })).toBeVisible();
  await ada.get("page-close").click();
  await expect(ada.get("readers-message").last()).toContainText("All server members can read it");
});

test("a server invite adds a member to its private room, also after signing in", async ({ person, server }) => {
  const house = new House(server);
  const [ada, ben] = [await person("Ada", { viewport: WIDE }), await person("Ben", { viewport: WIDE })];
  await house.settle(ada);
  await house.settle(ben);
  const [, { link }] = (await ask(ada.page, [
    ["make_room", { name: "vault", enter: "invited", announceReaders: true }],
    ["make_link", { kind: "invite", rooms: ["vault"] }],
  ])) as [unknown, { link: string }];

  const [{ account }] = (await ask(ben.page, [["account", {}]])) as [{ account: { login: string } }];
  await ben.page.context().clearCookies();
  await ben.page.evaluate(() => localStorage.clear());
  await ben.page.goto(`${server.url}/join${link.slice(link.indexOf("#"))}`);
  await ben.get("join-sign-in").click();
  await ben.get("sign-in-login").fill(account.login);
  await ben.get("sign-in-password").fill(password);
  await ben.get("sign-in").click();
  await ben.get("join-rooms").click();
  await expect(ben.get("readers-message")).toContainText("Ben joined by an invite");
});
