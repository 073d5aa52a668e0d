import type { Page } from "@playwright/test";
import { expect, test } from "../src/fixtures.ts";
import { ask, House } from "../src/house.ts";
import type { Person } from "../src/person.ts";

const viewport = { width: 1280, height: 720 };
const storedToken = (page: Page) => page.evaluate(() => sessionStorage.getItem("hubbub.token"));

test.use({ serverOptions: {} });

/** Creates a private room with one message, and returns the path of its invite link. */
async function createVault(host: Person): Promise<string> {
  const [{ room }, { token }] = (await ask(host.page, [
    ["make_room", { name: "vault", enter: "invited" }],
    ["invite", { room: "vault" }],
  ])) as [{ room: { conversation: string } }, { token: string }];
  await ask(host.page, [["post", { conversation: room.conversation, text: "the combination" }]]);
  return `/r/vault#token=${token}`;
}

test("a redeemed invite leaves the tab, and does not undo a removal", async ({ person, server }) => {
  const [ada, ben] = [await person("Ada", { viewport }), await person("Ben", { viewport })];
  const house = new House(server);
  await house.settle(ada);
  const link = await createVault(ada);
  await house.settle(ben, link);
  await expect(ben.get("chat-message")).toContainText("the combination");
  await expect.poll(() => storedToken(ben.page)).toBeNull();

  await ben.get("search").fill("combination");
  await expect(ben.get("search-result")).toBeVisible();
  const [{ people }] = (await ask(ada.page, [["room_people", { room: "vault" }]])) as [
    { people: { user: { id: string }; role: string }[] },
  ];
  const user = people.find(({ role }) => role === "speaker")?.user.id;
  await ask(ada.page, [["set_room_role", { room: "vault", user, role: null }]]);
  await expect(ben.get("search-result")).toHaveCount(0);

  ben.watch.allow(/status of 403/); // the pre-join endpoint
  await ben.page.goto("about:blank");
  await ben.page.goto(server.url + link);
  await expect(ben.page.getByText("You don’t have access")).toBeVisible();

  expect(await storedToken(ben.page)).not.toBeNull();
  await ben.get("home-settings").click();
  await ben.get("sign-out").click();
  await expect.poll(() => storedToken(ben.page)).toBeNull();
});

test("a guest on a phone learns whom their link admits, and Back closes the chat", async ({ person, server }) => {
  const [ada, gus] = [await person("Ada", { viewport }), await person("Gus", { viewport })];
  await new House(server).settle(ada);
  const { page } = gus;
  await page.goto(server.url + (await createVault(ada)));
  await gus.join();
  await gus.get("copy-link").click();
  await expect(gus.get("invite-words")).toHaveAttribute("data-for", "chosen");
  await page.keyboard.press("Escape");

  await page.setViewportSize({ width: 375, height: 667 });
  await expect(gus.get("chat")).toHaveCount(0);
  await gus.get("chat-toggle").click();
  await expect(gus.get("chat")).toBeVisible();
  await page.goBack();
  await expect(gus.get("chat")).toHaveCount(0);
  await gus.expectConnected();
});

test("an invite to a text room opens no microphone", async ({ person, server }) => {
  const [ada, gus] = [await person("Ada"), await person("Gus", { viewport })];
  await new House(server).settle(ada);
  const link = await createVault(ada);
  await ask(ada.page, [["change_room", { room: "vault", textOnly: true }]]);
  await gus.page.addInitScript(() => {
    MediaDevices.prototype.getUserMedia = navigator.mediaDevices.getUserMedia = () => {
      sessionStorage.setItem("asked", "yes");
      return Promise.reject(new Error("unexpected"));
    };
  });
  await gus.page.goto(server.url + link);
  await expect(gus.get("lobby")).toContainText("This is a text room");
  await gus.get("lobby-name").fill("Gus");
  await gus.get("join").click();
  await expect(gus.get("chat-message")).toContainText("the combination");
  expect(await gus.page.evaluate(() => sessionStorage.getItem("asked"))).toBeNull();
});

test.describe("on a server without guests", () => {
  test.use({ serverOptions: { flags: [`--api-key=test:${"s".repeat(32)}`] } });

  test("a new room is for members, so that admitting guests later does not open it", async ({ person, server }) => {
    const ada = await person("Ada", { viewport });
    await new House(server).settle(ada);
    await ada.get("new-room").click();
    await ada.get("new-room-name").fill("kitchen");
    await expect(ada.get("room-enter-link")).toHaveCount(0);
    await ada.get("make-room").click();
    await expect(ada.page).toHaveURL(`${server.url}/r/kitchen`);
    expect(await ask(ada.page, [["rooms", {}]])).toMatchObject([{ rooms: [{ lasting: { enter: "members" } }] }]);
  });

  test("Invite in an unused room says how to become its host", async ({ person, server }) => {
    const [ada, ben] = [await person("Ada"), await person("Ben", { viewport })];
    const house = new House(server);
    for (const member of [ada, ben]) await house.settle(member, "/r/brunch");
    await ben.page.getByRole("button", { name: "Invite" }).click();
    await expect(ben.get("invite-words")).toContainText("join voice first");
  });

  test("a member signs out, and signs in from a working or revoked invite", async ({ person, server }) => {
    const [ada, ben] = [await person("Ada"), await person("Ben", { viewport })];
    const house = new House(server);
    for (const member of [ada, ben]) await house.settle(member);
    const link = await createVault(ada);
    const [{ account }] = (await ask(ben.page, [["account", {}]])) as [{ account: { login: string } }];
    ben.watch.allow(/status of 40[13]/);
    async function signInFromInvite(): Promise<void> {
      await expect(ben.get("lobby-uninvited")).toBeVisible();
      await ben.page.goto("about:blank");
      await ben.page.goto(server.url + link);
      await expect(ben.get("lobby").or(ben.get("lobby-uninvited"))).toBeVisible();
      await ben.get("open-sign-in").click();
      await ben.get("sign-in-login").fill(account.login);
      await ben.get("sign-in-password").fill("open sesame");
      await ben.get("sign-in").click();
      await expect(ben.get("chat-message")).toContainText("the combination");
    }

    await ben.get("home-settings").click();
    await ben.get("sign-out").click();
    await signInFromInvite();

    await ask(ada.page, [["revoke_grants", { room: "vault", invitations: true }]]);
    await ben.page.context().clearCookies();
    await ben.page.reload();
    await signInFromInvite();
  });
});
