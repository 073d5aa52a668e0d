import { loadFirstTime } from "../src/first-load.ts";
import { expect, test } from "../src/fixtures.ts";
import { expectToHearEachOther } from "../src/hearing.ts";
import { House } from "../src/house.ts";
import type { Person } from "../src/person.ts";

/** In bytes, with fonts and headers. `make measure WHAT=first-load` lists the files. */
const BUDGETS = { "en-GB": 160_000, "zh-CN": 175_000 };

for (const [locale, budget] of Object.entries(BUDGETS)) {
  test(`the first download stays within its budget: ${locale}`, { tag: "@quick" }, async ({ person, server, room }) => {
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
    expect(await ada.page.evaluate(() => window.instrument.connections.length), "connections").toBe(0);
    await Promise.all([ada.page.waitForEvent("load"), restore()]);
    await expect(ada.get("lobby-name")).toHaveValue("Ada");
    await ada.join();
  });
}

test("a chunk that an upgrade has removed does not interrupt a room", async ({ person, room, server }) => {
  const [ada, ben] = [await person("Ada"), await person("Ben")];
  await ada.enter(room);
  await ben.enter(room);
  ada.watch.allow(/404/);
  await ada.page.route("**/assets/*", (route) => route.fulfill({ status: 404 }));
  await ada.page.route(`${server.url}/`, (route) =>
    route.fulfill({ contentType: "text/html", body: "<title>A newer release</title>" }),
  );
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
});
