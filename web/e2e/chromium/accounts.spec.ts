import { expectAccessible } from "../src/accessible.ts";
import { expect, test } from "../src/fixtures.ts";
import { expectToHear, expectToHearEachOther } from "../src/hearing.ts";
import { serverMenu } from "../src/server-menu.ts";
import { becomeOwner, makeAccount, ownerLink, plugInPasskeys, signIn } from "../src/signing-in.ts";

/** Console errors for the requests that these tests expect to fail. */
const REFUSED = /the server responded with a status of 40[0-9]/;

// Each test gets a fresh server without an owner.
test.use({ serverOptions: {} });

test("the setup link creates the owner, whose invitation expires after its use limit", async ({ person, server }) => {
  const [ada, ben] = [await person("Ada"), await person("Ben")];
  await becomeOwner(ada, server);
  await expect(ada.get("server-name")).toContainText("The Tea House");

  await serverMenu(ada, "people");
  await ada.get("house-invitations").click();
  await ada.get("link-uses").selectOption("1");
  await ada.get("make-link").click();
  await expect(ada.get("open-link")).toHaveCount(1);
  const link = await ada.get("made-link").getByRole("textbox").inputValue();
  expect(link).toContain(`${server.url}/join#`);

  await ben.page.goto(link);
  await expect(ben.get("join-page")).toContainText("The Tea House");
  await makeAccount(ben);
  await expect(ben.get("home")).toBeVisible();
  await expect(ben.page).toHaveURL(`${server.url}/`);

  await test.step("neither the invitation nor the setup link can be reused", async () => {
    ben.watch.allow(REFUSED);
    for (const used of [link, await ownerLink(server)]) {
      await ben.page.goto("about:blank");
      await ben.page.goto(used);
      await expect(ben.get("join-page")).toHaveAttribute("data-step", "gone");
    }
  });

  await test.step("the owner sees the new accounts", async () => {
    await ada.get("house-people").click();
    await expect(ada.page.locator("[data-testid=account][data-name=Ben]")).toBeVisible();
  });
});

test("a guest upgrades to an account in a voice room without interrupting audio", async ({ person, server, room }) => {
  const [ada, ben, cleo] = [await person("Ada"), await person("Ben"), await person("Cleo")];
  await becomeOwner(ada, server, "open");
  await ben.enter(room);
  await cleo.enter(room);
  await expectToHearEachOther(ben, cleo);
  const participant = await cleo.tile(ben).getAttribute("data-participant-id");
  const states = await cleo.followTile(ben);
  const connections = () => ben.page.evaluate(() => window.instrument.connections.length);
  const before = await connections();

  await ben.get("settings").click();
  await ben.get("settings-sign-in").click();
  await ben.get("to-sign-up").click();
  await makeAccount(ben);
  await expect(ben.get("home")).toBeVisible();
  await ben.expectConnected();
  await expectToHearEachOther(ben, cleo);
  expect(await connections(), "peer connections").toBe(before);
  await expect(cleo.tile(ben)).toHaveAttribute("data-participant-id", participant!);

  await test.step("a reload keeps them signed in and rejoins the room", async () => {
    await ben.page.reload();
    await expect(ben.get("home")).toBeVisible();
    await ben.expectConnected();
    await expectToHear(cleo, [ben.tone]);
  });
  await ben.get("leave").first().click();
  expect(
    (await states()).filter((state) => state !== "active" && state !== "reconnecting"),
    "states of their tile",
  ).toEqual([]);
});

test("a guest who talked for a while is offered an account on leaving", async ({ person, server, room }) => {
  const [ada, ben] = [await person("Ada"), await person("Ben")];
  await becomeOwner(ada, server, "open");
  await ada.page.goto(`${server.url}/r/${room}`);
  await ada.get("join-voice").click();
  await ben.page.clock.install();
  await ben.enter(room);
  await expect(ben.get("tile")).toHaveCount(2);
  await ben.page.clock.fastForward(61_000);
  await ben.expectConnected();
  await ben.get("leave").click();
  await ben.get("keep-name").click();
  await makeAccount(ben);
  await expect(ben.get("home")).toBeVisible();
  await expect(ben.get("guest-offer")).toHaveCount(0);
  // They remain the author of the messages they sent as a guest.
  expect(server.log).toMatch(/"login":"ben","user":"guest-/);
});

test("a user signs in with a passkey and signs out another device, which leaves its room", async ({
  person,
  server,
}) => {
  const [ada, phone] = [await person("Ada"), await person("Ada")];
  await becomeOwner(ada, server);
  await plugInPasskeys(ada.page);
  await ada.get("own-account").click();
  await ada.get("account-security").click();
  await ada.get("add-passkey").click();
  await expect(ada.get("passkey")).toHaveCount(1);
  await ada.get("account-devices").click();
  await ada.get("sign-out").click();
  await expect(ada.get("lobby")).toBeVisible();

  await ada.get("open-sign-in").click();
  await ada.get("sign-in-passkey").click();
  await expect(ada.get("home")).toBeVisible();

  await signIn(phone, server);
  await phone.page.goto(`${server.url}/r/porch`);
  await phone.get("join-voice").click();
  await phone.expectConnected();
  await ada.get("own-account").click();
  await ada.get("account-devices").click();
  const others = ada.page.locator("[data-testid=device][data-current=false]");
  await expect(others).toHaveCount(1);
  await others.getByTestId("sign-out-device").click();
  await ada.get("confirm").click();
  await expect(others).toHaveCount(0);
  await expect(phone.get("lobby")).toBeVisible();
  await phone.page.reload();
  await expect(phone.get("lobby")).toBeVisible();
});

test("the account dialogs are accessible in light and dark themes", async ({ person, server }) => {
  const ada = await person("Ada", { viewport: { width: 1280, height: 800 } });
  await ada.page.goto(await ownerLink(server));
  await expect(ada.get("new-account")).toBeVisible();
  await expectAccessible(ada.page);
  await becomeOwner(ada, server);
  for (const [door, parts] of [
    ["own-account", ["account-profile", "account-security", "account-devices", "account-data"]],
    ["people", ["house-people", "house-invitations", "house-server"]],
  ] as const) {
    await (door === "people" ? serverMenu(ada, door) : ada.get(door).click());
    for (const part of parts) {
      await ada.get(part).click();
      await expectAccessible(ada.page);
    }
    await ada.page.keyboard.press("Escape");
  }
  await ada.get("new-room").click();
  await expectAccessible(ada.page);
});
