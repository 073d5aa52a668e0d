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
