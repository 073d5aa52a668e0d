import { accessToken, API_KEY } from "../src/access-token.ts";
import { expectAccessible } from "../src/accessible.ts";
import { expect, test } from "../src/fixtures.ts";
import { expectToHear } from "../src/hearing.ts";
import { ask, House, secondDevice } from "../src/house.ts";
import { Person } from "../src/person.ts";

test.use({ serverOptions: { flags: [`--api-key=${API_KEY.id}:${API_KEY.secret}`, "--allow-guests"] } });

const as = (name: string) => ({ token: accessToken(name.toLowerCase(), name) });

async function secondTab({ page, name, appearance, origin, watch }: Person, token?: string): Promise<Person> {
  return new Person(await page.context().newPage(), name, appearance, origin, watch, token);
}

/** Counts the live tracks that a page gets from its devices from now on. */
async function countCaptures({ page }: Person): Promise<() => Promise<number>> {
  await page.addInitScript(() => {
    const tracks: MediaStreamTrack[] = [];
    const { mediaDevices } = navigator;
    const open = mediaDevices.getUserMedia.bind(mediaDevices);
    mediaDevices.getUserMedia = async (constraints) => {
      const stream = await open(constraints);
      tracks.push(...stream.getTracks());
      return stream;
    };
    Object.assign(window, { captures: () => tracks.filter(({ readyState }) => readyState === "live").length });
  });
  return () => page.evaluate(() => (window as unknown as { captures: () => number }).captures());
}

test("joining on another device leaves the first room, which offers the way back", async ({ person }) => {
  const [laptop, phone] = [await person("Ada", as("Ada")), await person("Ada", as("Ada"))];
  const [ben, captures] = [await person("Ben"), await countCaptures(laptop)];
  await ben.enter("den");
  await laptop.enter("den");
  await expectToHear(ben, [laptop.tone]);
  expect(await captures()).toBe(1);

  await phone.enter("games");
  await expectToHear(ben, []);
  await expect(laptop.get("ended")).toContainText("You joined games in another tab or on another device");
  await expect.poll(captures).toBe(0);
  await expectAccessible(laptop.page);

  await laptop.get("ended-primary").click();
  await expectToHear(ben, [laptop.tone]);
  await expect(phone.get("ended")).toContainText("You joined den");
});

test("a reload does not take voice back from another device", async ({ person }) => {
  const [laptop, phone] = [await person("Ada", as("Ada")), await person("Ada", as("Ada"))];
  await laptop.enter("den");
  let load = () => {};
  const loading = new Promise<void>((resolve) => (load = resolve));
  await laptop.page.route("**/assets/*.js", (route) => loading.then(() => route.continue()));
  await laptop.page.reload({ waitUntil: "commit" });
  await phone.enter("games");
  load();
  await expect(laptop.get("ended")).toContainText("You joined games");
  await phone.expectConnected();
});

test("a guest gets the whispers that were sent while they were out of the room", async ({ person }) => {
  const [ada, gus] = [await person("Ada", as("Ada")), await person("Gus")];
  await ada.enter("den");
  await gus.enter("den");
  await ada.openMenu(gus);
  await ada.get("person-whisper").click();
  await gus.get("leave").click();
  await expect(gus.get("ended")).toBeVisible();
  await ada.say("psst");
  await expect(ada.get("whisper-message")).toHaveAttribute("data-status", "stored");
  await gus.get("ended-primary").click();
  await gus.openChat();
  await expect(gus.get("whisper-message")).toHaveText([/psst/]);
});

test.describe("signed in", () => {
  test.use({ serverOptions: { flags: ["--limits=off"] } });

  test("a page that shows something else keeps offering the way back", async ({ person, server }) => {
    const ada = await person("Ada", { viewport: { width: 1280, height: 800 } });
    await new House(server).settle(ada);
    await ask(ada.page, [
      ["make_room", { name: "den" }],
      ["make_room", { name: "games" }],
    ]);
    await ada.page.locator('[data-testid=room-row][data-room="den"]').click();
    await ada.get("join-voice").click();
    await ada.expectConnected();
    await ada.page.locator('[data-testid=room-row][data-room="games"]').click();
    const tab = await secondDevice(ada, "/r/games");
    await tab.getByTestId("join-voice").click();
    await expect(ada.get("voice-elsewhere")).toContainText("You joined games");
    await expectAccessible(ada.page);
    await ada.get("voice-elsewhere").getByRole("button", { name: "Rejoin" }).click();
    await ada.expectConnected();
    await expect(tab.getByText("You joined den")).toBeVisible();
  });
});

test("a guest's second tab takes them out of their room", async ({ person }) => {
  const [ada, ben] = [await person("Ada"), await person("Ben")];
  await ben.enter("den");
  await ada.enter("den");
  await expectToHear(ben, [ada.tone]);
  await (await secondTab(ada)).enter("games");
  await expectToHear(ben, []);
  await expect(ada.get("ended")).toContainText("You joined games");
});

test("the room does not hear a call in another tab, and a lost call says so", async ({ person, server }) => {
  const [ada, ben, cem] = [await person("Ada", as("Ada")), await person("Ben", as("Ben")), await person("Cem")];
  const tab = await secondTab(ada, as("Ada").token);
  const callAda = async () => {
    await ben.call(ada);
    await expect(tab.page.getByText("If you answer, you’ll leave den")).toBeVisible();
    await tab.accept();
    await tab.expectInCall(ben);
    await expectToHear(ben, [ada.tone]);
  };
  await cem.enter("den");
  await ada.enter("den");
  await expectToHear(cem, [ada.tone]);
  await tab.beOnline();
  await ben.beOnline();
  await callAda();
  await expectToHear(cem, []);
  await expect(ada.get("ended")).toContainText("You joined a call in another tab");

  await test.step("going back to the room ends the call", async () => {
    await ada.get("ended-primary").click();
    await ben.expectOutcome("ended");
    await expect(tab.get("call-outcome")).toContainText("You left the call with Ben by joining den");
    await expectToHear(cem, [ada.tone]);
    await expectToHear(ben, []);
  });

  await test.step("a restart of the server is no hang-up", async () => {
    await callAda();
    for (const { watch } of [ada, ben, cem]) watch.allow(/WebSocket|Failed to load resource|request failed/);
    await server.stop();
    await server.start();
    await Promise.all([tab, ben].map((someone) => someone.expectOutcome("interrupted")));
  });
});

test("after hours of sleep, a user returns muted and without video", async ({ person }) => {
  const [ada, ben] = [await person("Ada"), await person("Ben")];
  await ben.enter("den");
  await ada.enter("den");
  await ada.use("camera");
  await ada.use("screen");
  await expectToHear(ben, [ada.tone, ada.appearance.screenTone]);
  await ada.page.evaluate(() => {
    const now = Date.now.bind(Date);
    Date.now = () => now() + 8 * 3_600_000;
  });
  await expect(ada.get("banner")).toContainText("turned off while you were away");
  await expectToHear(ben, []);
  await expect.poll(() => ben.seen()).toEqual([]);
  await expect(ada.page.getByText("host muted you")).toHaveCount(0);
  await ada.use("mute");
  await expectToHear(ben, [ada.tone]);
  await expect(ada.get("banner")).toHaveCount(0);
});

test("no key turns a private message into a public one", async ({ person }) => {
  const [ada, ben] = [await person("Ada"), await person("Ben")];
  await ben.enter("den");
  await ada.enter("den");
  await ben.openChat();
  await ada.openMenu(ben);
  await ada.get("person-whisper").click();
  const { keyboard } = ada.page;
  await ada.get("chat-input").pressSequentially("oops");
  for (let i = 0; i < 8; i++) await keyboard.down("Backspace");
  await keyboard.up("Backspace");
  await keyboard.type("first\n");
  await keyboard.type("second");
  await keyboard.press("Escape");
  await keyboard.press("Enter");
  await expect(ben.get("whisper-message")).toHaveText([/first/, /second/]);
});
