import { control } from "../src/controls.ts";
import { loadFirstTime } from "../src/first-load.ts";
import { expect, test } from "../src/fixtures.ts";
import { expectToHearEachOther } from "../src/hearing.ts";
import { ask, House } from "../src/house.ts";
import type { Person } from "../src/person.ts";

/** In bytes, with fonts and headers. `make measure WHAT=first-load` lists the files. */
const BUDGETS = { "en-GB": 160_000, "zh-CN": 175_000 };

for (const [locale, budget] of Object.entries(BUDGETS)) {
  test(`the first download stays within its budget: ${locale}`, async ({ person, server, room }) => {
    const { page } = await person("Ada", { locale });
    const { bytes, files } = await loadFirstTime(page, `${server.url}/r/${room}`);
    expect(bytes, JSON.stringify(files, null, 1)).toBeLessThan(budget);
    expect(bytes).toBeGreaterThan(budget / 2);
    await expect(page.locator("html")).toHaveAttribute("lang", locale === "zh-CN" ? "zh-CN" : "en");
  });
}

/** Fails the requests for a chunk, and the probes for the server, as in a network outage. Returns a function that ends it. */
async function lose({ page, watch }: Person, chunk: string): Promise<() => Promise<void>> {
  watch.allow(/ERR_FAILED/);
  await page.route(
    (url) => url.pathname === "/" || url.pathname.startsWith(`/assets/${chunk}-`),
    (route) => route.abort(),
  );
  return () => page.unrouteAll();
}

for (const chunk of ["voice-chunk", "client-chunk"]) {
  test(`without ${chunk}, joining fails with a reason, and works once the server is back`, async ({ person, room }) => {
    const ada = await person("Ada");
    const restore = await lose(ada, chunk);
    await ada.open(room);
    await ada.get("lobby-name").fill("Ada");
    await ada.get("join").click();
    await expect(ada.get("lobby-error")).toContainText("couldn’t be loaded");
    const open = () =>
      window.instrument.connections.filter(({ connectionState }) => connectionState !== "closed").length;
    await expect.poll(() => ada.page.evaluate(open), "open connections").toBe(0);
    await Promise.all([ada.page.waitForEvent("load"), restore()]);
    await expect(ada.get("lobby-name")).toHaveValue("Ada");
    await ada.join();
  });
}

/** Responds as a newer release would, which has another page and none of this one's files. */
async function upgradeServer({ page, watch, origin }: Person): Promise<void> {
  watch.allow(/404/);
  await page.route("**/assets/*", (route) => route.fulfill({ status: 404 }));
  await page.route(`${origin}/`, (route) =>
    route.fulfill({ contentType: "text/html", body: "<title>A newer release</title>" }),
  );
}

test("a chunk that an upgrade has removed does not interrupt a room", async ({ person, room }) => {
  const [ada, ben] = [await person("Ada"), await person("Ben")];
  await ada.enter(room);
  await ben.enter(room);
  await upgradeServer(ada);
  await ada.page.evaluate(() => (document.body.dataset["loaded"] = "once"));
  await ada.get("settings").click();
  await ada.get("settings-noise-strong").check();
  await expect(ada.get("settings-noise-failed")).toBeVisible();
  await expect(ada.get("toast").filter({ hasText: "A new version is available" })).toBeVisible();
  await expect(ada.page.locator("body")).toHaveAttribute("data-loaded", "once");
  await expectToHearEachOther(ada, ben);
});

test("the app falls back to English if its language cannot be loaded", async ({ person, room }) => {
  const mei = await person("Mei", { locale: "zh-CN" });
  await lose(mei, "zh");
  await mei.enter(room);
  await expect(mei.get("leave")).toContainText("Leave");
});

test.describe("with accounts", () => {
  test.use({ serverOptions: { flags: ["--limits=off"] } });

  test("a signed-in user keeps a room's controls if the home view cannot be loaded", async ({ person, server }) => {
    const [ada, ben] = [await person("Ada"), await person("Ben")];
    await ben.enter("den");
    await new House(server).settle(ada, "/r/den");
    await ada.get("join-voice").click();
    await ada.expectConnected();
    await lose(ada, "Home");
    await ada.page.reload();
    await expect(ada.get("toast").filter({ hasText: "couldn’t be loaded" })).toBeVisible();
    await expect(ada.get("mute")).toBeVisible();
    await expectToHearEachOther(ada, ben);
  });

  test("after an upgrade, every view opens or says why not, and an idle tab reloads", async ({ person, server }) => {
    const ada = await person("Ada", { viewport: { width: 1280, height: 800 } });
    const { page } = ada;
    await new House(server).settle(ada);
    await ask(page, [["make_room", { name: "den" }]]);
    await ada.get("room-row").click();
    await ada.get("join-voice").click();
    await ada.expectConnected();
    await ada.openChat();
    await ada.get("chat-input").fill("half a sen");
    await page.waitForLoadState("networkidle");
    await upgradeServer(ada);

    await test.step("the emoji picker and captions", async () => {
      await ada.get("chat-emoji").click();
      await expect(ada.get("emoji-picker").getByRole("alert")).toContainText("reload the page");
      await expect(ada.get("toast").filter({ hasText: "A new version is available" })).toBeVisible();
      await page.keyboard.press("Escape");
      await control(ada, "captions-toggle");
      await expect(page.getByRole("alert").filter({ hasText: "Couldn’t load captions" })).toBeVisible();
    });

    await test.step("the settings were loaded ahead", async () => {
      await ada.get("home-settings").click();
      await ada.get("account-data").click();
      await expect(ada.get("delete-account")).toBeVisible();
      await page.keyboard.press("Escape");
      await expect(ada.get("chat-input")).toHaveValue("half a sen");
      await ada.expectConnected();
    });

    await test.step("without a room or a draft, the tab loads the new version", async () => {
      await ada.get("chat-input").fill("");
      await ada.get("leave").first().click();
      await page.unrouteAll();
      await page.route("**/assets/emoji-*", (route) => route.fulfill({ status: 404 }));
      await Promise.all([page.waitForEvent("load"), ada.get("chat-emoji").click()]);
      await expect(ada.get("read-room")).toHaveAttribute("data-room", "den");
    });
  });
});
