import { violations } from "../src/accessible.ts";
import { expect, test } from "../src/fixtures.ts";
import { expectToHear, expectToHearEachOther } from "../src/hearing.ts";
import { ask, House } from "../src/house.ts";
import type { Person } from "../src/person.ts";
import { expectToSee } from "../src/seeing.ts";

const WIDE = { width: 1280, height: 720 };
const PHONE = { width: 390, height: 780 };

test.use({ serverOptions: {} });

const named = (person: Person, testId: string, name: string) =>
  person.page.locator(`[data-testid=${testId}][data-name="${name}"]`);

async function idOf({ page }: Person): Promise<string> {
  const [{ account }] = (await ask(page, [["account", {}]])) as [{ account: { id: string } }];
  return account.id;
}

async function codeOf(person: Person): Promise<string> {
  await person.get("encryption").click();
  await expect(person.get("encryption-code")).toHaveText(/^(\d{5}\s*){6}$/);
  const code = await person.get("encryption-code").innerText();
  await person.page.keyboard.press("Escape");
  return code;
}

async function startCall(ada: Person, ben: Person): Promise<void> {
  await ben.beOnline();
  await ada.beOnline();
  await ada.call(ben);
  await ben.accept();
  await expectToHearEachOther(ada, ben);
}

async function propose(by: Person, added: Person): Promise<void> {
  await by.get("call-add").click();
  await named(by, "ring-person", added.name).click();
}

test("a friend is rung into a room, and joins with one click", async ({ person, server }) => {
  const house = new House(server);
  const [ada, ben] = [await person("Ada", { viewport: WIDE }), await person("Ben", { viewport: PHONE })];
  await house.settle(ada);
  await house.settle(ben);
  await ask(ada.page, [["make_room", { name: "vault", title: "The Vault", enter: "invited" }]]);
  await ada.page.goto(`${server.url}/r/vault`);
  await ada.page.getByRole("button", { name: "Join voice" }).click();
  await ada.expectConnected();

  await ada.page.getByRole("button", { name: "Invite" }).last().click();
  await named(ada, "ring-person", "Ben").click();
  await expect(ben.get("incoming-ring"), "a ring gives no access").toHaveCount(0);
  await ada.page.getByRole("button", { name: "Add and ring" }).click();
  await expect(ben.get("incoming-ring")).toContainText(/Ada is calling.*The Vault.*With Ada/s);
  expect(await violations(ben.page)).toEqual([]);
  await ben.get("ring-join").click();
  await expectToHearEachOther(ada, ben);
  await expect(named(ada, "message-row", "Ben")).toBeVisible();
});

test("a group chat's call rings its members, admits latecomers, and loses a removed member", async ({
  person,
  server,
}) => {
  const house = new House(server);
  const ada = await person("Ada", { viewport: WIDE });
  const [ben, cleo] = [await person("Ben", { viewport: WIDE }), await person("Cleo", { viewport: PHONE })];
  for (const someone of [ada, ben, cleo]) await house.settle(someone);
  const users = [await idOf(ben), await idOf(cleo)];
  const [{ conversation }] = (await ask(ada.page, [["open_conversation", { users, name: "Hikers" }]])) as [
    { conversation: { id: string } },
  ];
  await named(ada, "message-row", "Hikers").click();
  await ada.get("conversation-call").click();
  await expect(ben.get("incoming-ring")).toContainText("Group call in Hikers");
  await ben.get("ring-join").click();
  await expect(cleo.get("ring-company")).toHaveText("With Ada and Ben");
  await cleo.get("ring-decline").click();
  await expectToHearEachOther(ada, ben);

  await expect(cleo.page).toHaveTitle(/^\(1\)/);
  await expect(ben.page).not.toHaveTitle(/^\(1\)/);
  await cleo.page.setViewportSize(WIDE);
  await cleo.get("mute-before").first().click();
  await cleo.page.setViewportSize(PHONE);
  await cleo.page.goto(`${server.url}/c/${conversation.id}`);
  await expect(cleo.get("group-call-bar")).toContainText("Ada and Ben");
  await cleo.get("group-call-join").click();
  await expectToHear(cleo, [ada.tone, ben.tone]);
  await expectToHear(ada, [ben.tone]);
  await cleo.use("mute");
  await expect(cleo.get("encryption")).toHaveAttribute("data-state", "on");
  expect(await violations(cleo.page)).toEqual([]);
  await ada.use("camera");
  await expectToSee(cleo, [ada.picture]);
  await ada.use("camera");

  await ben.page.reload();
  await expectToHear(ben, [ada.tone, cleo.tone]);

  await ada.get("conversation-menu").click();
  await ada.page.getByRole("button", { name: /Remove Cleo/ }).click();
  await ada.page.getByRole("button", { name: "Remove from group" }).click();
  await cleo.expectOutcome("groupRemoved");
  await expectToHear(ada, [ben.tone]);

  const [{ conversation: direct }] = (await ask(cleo.page, [["open_conversation", { user: users[0] }]])) as [
    { conversation: { id: string } },
  ];
  await cleo.page.goto(`${server.url}/c/${direct.id}`);
  await cleo.get("conversation-call").click();
  await expect(ben.get("call-leaves-group")).toBeVisible();
  await ben.get("call-decline").click();

  await ada.use("hang-up");
  await expect(ada.get("group-call-bar")).toContainText("Ben");
  await ben.use("hang-up");
  await expect(ada.get("call-message")).toContainText(/You started a call · Ada, Ben,? and Cleo talked for/);
  await expect(ada.get("group-call-bar")).toHaveCount(0);
});

test("a third person joins an encrypted call, whose parties keep hearing each other", async ({ person }) => {
  const [ada, ben, cleo] = [await person("Ada"), await person("Ben"), await person("Cleo")];
  await cleo.beOnline();
  await startCall(ada, ben);
  await propose(ada, cleo);
  await ben.get("proposal-decline").click();
  await expect(ada.page.getByText("Cleo wasn’t added")).toBeVisible();
  await expect(cleo.get("incoming-ring")).toHaveCount(0);

  await named(ada, "ring-person", "Cleo").click();
  const before = await Promise.all([ada.stats(), ben.stats()]);
  await ben.get("proposal-allow").click();
  await expect(cleo.get("incoming-ring")).toContainText(/With (Ada and Ben|Ben and Ada)/);
  await ada.page.keyboard.press("Escape");
  expect(await codeOf(ada)).toBe(await codeOf(ben));
  const after = await Promise.all([ada.stats(), ben.stats()]);
  for (const [i, { packetsReceived, concealedSamples }] of after.entries()) {
    expect(packetsReceived, "the connection is the same").toBeGreaterThan(before[i]!.packetsReceived);
    console.log(`concealed while the call grew: ${(concealedSamples - before[i]!.concealedSamples) / 48} ms`);
  }

  await cleo.get("ring-join").click();
  await expectToHear(cleo, [ada.tone, ben.tone]);
  await expectToHear(ada, [ben.tone, cleo.tone]);
  await expect.poll(async () => new Set([await codeOf(ada), await codeOf(ben), await codeOf(cleo)]).size).toBe(1);

  await ada.use("hang-up");
  await expectToHear(ben, [cleo.tone]);
  await cleo.use("hang-up");
  await ben.expectOutcome("groupEnded");
});

test("both parties are asked before a call lets in somebody who cannot encrypt", async ({ person }) => {
  const [ada, ben, cleo] = [await person("Ada"), await person("Ben"), await person("Cleo")];
  await cleo.page.addInitScript("delete window.RTCRtpScriptTransform");
  await cleo.beOnline();
  await startCall(ada, ben);
  await propose(ada, cleo);
  await ben.get("proposal-allow").click();
  await cleo.get("ring-join").click();
  await ada.page.keyboard.press("Escape");

  await ada.get("allow-unencrypted").click();
  await expect(ada.get("call-outsider")).toHaveAttribute("data-fallback", "peer_deciding");
  await expectToHear(ada, [ben.tone]);
  await expectToHear(cleo, []);
  await ben.get("allow-unencrypted").click();
  await expectToHear(cleo, [ada.tone, ben.tone]);
  await expectToHear(ada, [ben.tone, cleo.tone]);
  await expect(ada.get("encryption")).toHaveAttribute("data-state", "off");
});
