import type { RoomReader } from "@hubbub/client";
import { describe, expect, test } from "./dom/fixtures.ts";
import { ask, House, idOf, PASSWORD } from "./dom/house.ts";
import type { Person } from "./dom/person.ts";

/** Creates a private room with one message, and returns the path of its invite link. */
async function createVault(host: Person): Promise<string> {
  const [{ room }, { token }] = (await ask(host.page, [
    ["make_room", { name: "vault", enter: "invited" }],
    ["invite", { room: "vault" }],
  ])) as [{ room: { conversation: string } }, { token: string }];
  await ask(host.page, [["post", { conversation: room.conversation, text: "the combination" }]]);
  return `/r/vault#token=${token}`;
}

test("an invite to a text room opens no microphone", async ({ person, server }) => {
  const [ada, gus] = [person("Ada"), person("Gus")];
  await new House(server).settle(ada);
  const link = await createVault(ada);
  await ask(ada.page, [["change_room", { room: "vault", textOnly: true }]]);
  await gus.page.goto(link);
  await expect(gus.get("lobby")).toContainText("This is a text room");
  await gus.get("lobby-name").fill("Gus");
  await gus.get("join").click();
  await expect(gus.get("chat-message")).toContainText("the combination");
  expect(gus.page.devices.requested).toEqual([]);
});

describe("on a server with a public URL", () => {
  test.override({ serverOptions: { flags: ["--public-url=https://voice.example.org", "--media-ip=127.0.0.1"] } });

  test("an invite that is made at the local address has the public one", async ({ person, server }) => {
    const ada = person("Ada");
    await new House(server).settle(ada);
    await ask(ada.page, [["make_room", { name: "den", enter: "members" }]]);
    await ada.get("room-row").click();
    await ada.get("room-invite").click();
    await ada.get("invite-guest").click();
    await expect(ada.get("invite-link")).toHaveValue(/^https:\/\/voice\.example\.org\/r\/den#./);
  });
});

describe("on a server without guests", () => {
  test.override({ serverOptions: { flags: [`--api-key=test:${"s".repeat(32)}`] } });

  test("a new room is for members, so that admitting guests later does not open it", async ({ person, server }) => {
    const ada = person("Ada");
    await new House(server).settle(ada);
    await ada.get("new-room").click();
    await ada.get("new-room-name").fill("kitchen");
    await expect(ada.get("room-enter-link")).toHaveCount(0);
    await ada.get("make-room").click();
    await expect(ada.page).toHaveURL(`${server.url}/r/kitchen`);
    expect(await ask(ada.page, [["rooms", {}]])).toMatchObject([{ rooms: [{ lasting: { enter: "members" } }] }]);
  });

  test("a guest who signs up from a link in the chat stays in voice, and keeps the room", async ({
    person,
    server,
  }) => {
    const [ada, gil] = [person("Ada"), person("Gil")];
    await new House(server).settle(ada);
    const link = await createVault(ada);
    const [{ secret }, { conversation }] = (await ask(ada.page, [
      ["make_link", { kind: "invite" }],
      ["open_conversation", { room: "vault" }],
    ])) as [{ secret: string }, { conversation: { id: string } }];
    await ask(ada.page, [["post", { conversation: conversation.id, text: `${server.url}/join#${secret}` }]]);
    await gil.page.goto(link);
    await gil.join();
    await gil.openChat();

    await gil.get("chat-message").getByRole("link").click();
    await gil.get("new-password").fill(PASSWORD);
    await gil.get("make-account").click();

    await expect(gil.get("join-page")).toHaveCount(0);
    await expect(gil.get("home")).toBeVisible();
    await gil.expectConnected();
    await expect(gil.page).toHaveURL(`${server.url}/r/vault`);
    const id = await idOf(gil);
    expect(id).toMatch(/^guest-/);
    const [{ readers }] = (await ask(ada.page, [["room_access", { room: "vault" }]])) as [{ readers: RoomReader[] }];
    expect(readers.filter(({ user }) => user.name === "Gil")).toMatchObject([{ user: { id }, reason: "role" }]);
  });

  test("Invite in an unused room says how to become its host", async ({ person, server }) => {
    const [ada, ben] = [person("Ada"), person("Ben")];
    const house = new House(server);
    for (const member of [ada, ben]) await house.settle(member, "/r/brunch");
    await ben.page.getByRole("button", { name: "Invite" }).click();
    await expect(ben.get("invite-words")).toContainText("join voice first");
  });

  test("a member signs out, and signs in from a working or revoked invite", async ({ person, server }) => {
    const [ada, ben] = [person("Ada"), person("Ben")];
    const house = new House(server);
    for (const member of [ada, ben]) await house.settle(member);
    const link = await createVault(ada);
    const [{ account }] = (await ask(ben.page, [["account", {}]])) as [{ account: { login: string } }];
    async function signInFromInvite(): Promise<void> {
      await expect(ben.get("lobby-uninvited")).toBeVisible();
      ben.page.close();
      await ben.page.goto(link);
      await expect(ben.get("lobby").or(ben.get("lobby-uninvited"))).toBeVisible();
      await ben.get("open-sign-in").click();
      await ben.get("sign-in-login").fill(account.login);
      await ben.get("sign-in-password").fill(PASSWORD);
      await ben.get("sign-in").click();
      await expect(ben.get("chat-message")).toContainText("the combination");
    }

    await ben.get("home-settings").click();
    await ben.get("sign-out").click();
    await signInFromInvite();

    await ask(ada.page, [["revoke_grants", { room: "vault", invitations: true }]]);
    ben.page.network.cookies.removeAllCookiesSync();
    await ben.page.reload();
    await signInFromInvite();
  });
});
