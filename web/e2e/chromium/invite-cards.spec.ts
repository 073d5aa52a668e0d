import { expectAccessible } from "../src/accessible.ts";
import { expect, test } from "../src/fixtures.ts";
import { ask, House } from "../src/house.ts";
import type { Person } from "../src/person.ts";

const viewport = { width: 1280, height: 720 };

test.use({ serverOptions: { flags: ["--link-previews=off"] } });

async function grantsOf(host: Person): Promise<{ id: string; uses: number }[]> {
  const [{ grants }] = (await ask(host.page, [["room_access", { room: "den" }]])) as [
    { grants: { id: string; uses: number }[] },
  ];
  return grants;
}

test("a short invite is reused, shows as a card, and opens in place", async ({ person, server }) => {
  const [ada, ben, gus] = [
    await person("Ada", { viewport }),
    await person("Ben", { viewport }),
    await person("Gus", { viewport }),
  ];
  const house = new House(server);
  await house.settle(ada);
  const [, { room: hall }] = (await ask(ada.page, [
    ["make_room", { name: "den", title: "The den", enter: "members" }],
    ["make_room", { name: "hall" }],
  ])) as [unknown, { room: { conversation: string } }];
  const address = `${server.url}/r/den`;
  await ada.page.goto(address);
  await ada.get("join-voice").click();
  await ada.expectConnected();

  await test.step("opening Invite creates no guest link", async () => {
    await ada.get("copy-link").click();
    await expect(ada.get("invite-link")).toHaveValue(address);
    expect(await grantsOf(ada)).toEqual([]);
    await ada.page.keyboard.press("Escape");
  });

  await ask(ada.page, [["change_room", { room: "den", enter: "invited" }]]);
  await ada.get("copy-link").click();
  await ada.get("invite-guest").click();
  await expect(ada.get("invite-link")).toHaveValue(/\/r\/den#token=[A-Za-z]{23}$/);
  const link = await ada.get("invite-link").inputValue();

  await test.step("Invite shows the same link again", async () => {
    await ada.page.keyboard.press("Escape");
    await ada.get("copy-link").click();
    await expect(ada.get("invite-link")).toHaveValue(link);
    await expect(ada.get("invite-words")).toContainText("until");
    await ada.page.keyboard.press("Escape");
    expect(await grantsOf(ada)).toHaveLength(1);
  });

  const cards = ben.get("room-card");
  await test.step("cards show only what their links would, and use nothing", async () => {
    await house.settle(ben, "/r/hall");
    await ben.get("join-voice").click();
    await ben.expectConnected();
    const texts = [`Come over: ${link}`, address, `${address}#token=${"x".repeat(23)}`];
    await ask(
      ada.page,
      texts.map((text) => ["post", { conversation: hall.conversation, text }]),
    );
    await expect(cards).toHaveText([/The den.*In voice: Ada/s, /don’t have access/, /no longer valid/]);
    await expectAccessible(ben.page);
    expect(await grantsOf(ada)).toMatchObject([{ uses: 0 }]);
  });

  await test.step("a click accepts the invite without a reload, and keeps voice", async () => {
    await ben.page.evaluate(() => (document.body.dataset["sameLoad"] = "yes"));
    await cards.first().click();
    await expect(ben.get("read-room")).toHaveAttribute("data-room", "den");
    await expect(ben.get("join-voice")).toBeVisible();
    await expect(ben.page.locator("body")).toHaveAttribute("data-same-load", "yes");
    expect(ben.page.context().pages()).toHaveLength(1);
    expect(await ask(ada.page, [["inspect_room", { room: "hall" }]])).toMatchObject([{ participants: 1 }]);
    await expect.poll(() => grantsOf(ada)).toMatchObject([{ uses: 1 }]);
  });

  await test.step("a guest is asked before they leave their room", async () => {
    await gus.page.goto(`${server.url}/r/hall`);
    await gus.join();
    await gus.get("room-card").first().click();
    await gus.get("confirm").click();
    await expect(gus.page.getByRole("heading", { level: 1 })).toContainText("The den");
    await gus.join();
  });
});
