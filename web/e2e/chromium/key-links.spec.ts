import type { Page } from "@playwright/test";
import { violations } from "../src/accessible.ts";
import { expect, test } from "../src/fixtures.ts";
import { House } from "../src/house.ts";
import { newRoomKey } from "../src/room-key.ts";

/** Collects everything that a page sends to the server. */
function wiretap(page: Page, seen: string[] = []): string[] {
  page.on("request", (request) =>
    seen.push(request.url(), JSON.stringify(request.headers()), request.postData() ?? ""),
  );
  page.on("websocket", (socket) => socket.on("framesent", ({ payload }) => seen.push(String(payload))));
  return seen;
}

function expectNoPartOf(key: string, texts: readonly string[]): void {
  for (const part of [key.slice(0, 6), key.slice(-8)]) expect(texts.filter((text) => text.includes(part))).toEqual([]);
}

const storageOf = (page: Page) => page.evaluate(() => JSON.stringify([{ ...sessionStorage }, { ...localStorage }]));

test("the lobby opens a link from any field, and a new tab asks before it joins unencrypted", async ({
  person,
  server,
  room,
}) => {
  const ada = await person("Ada");
  const seen = wiretap(ada.page);
  const key = newRoomKey();
  const link = `${server.url}/r/${room}#k=${key}`;
  const wrapped = `https://eur01.safelinks.protection.outlook.com/?url=${encodeURIComponent(link)}&reserved=0`;
  await ada.page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  for (const [field, text] of [
    ["lobby-room", link],
    ["lobby-name", wrapped],
  ] as const) {
    await ada.page.goto(server.url);
    await expect(ada.get("lobby")).toBeVisible();
    if (await ada.get("lobby-another").isVisible()) await ada.get("lobby-another").check();
    await ada.page.evaluate((text) => navigator.clipboard.writeText(text), text);
    await ada.get(field).press("ControlOrMeta+v");
    await expect(ada.page).toHaveURL(link);
    await expect(ada.get("encryption-notice")).toBeVisible();
  }
  await ada.join();
  await expect(ada.get("encryption")).toHaveAttribute("data-state", "on");
  await ada.say(link);
  await expect(ada.get("chat-message")).toContainText(key);

  await ada.page.goto(`${server.url}/v1/home`);
  expectNoPartOf(key, [await storageOf(ada.page)]);
  await ada.page.evaluate(() => sessionStorage.clear());
  await expect
    .poll(async () => (await ada.page.request.get(`${server.url}/v1/door?room=${room}`)).text(), { timeout: 20_000 })
    .toContain('"participants":0');
  await ada.open(room);
  await ada.get("join").click();
  await expect(ada.get("confirm-dialog")).toContainText("without encryption?");
  await ada.get("join-unencrypted").click();
  await ada.expectConnected();
  expectNoPartOf(key, [...seen, server.log]);
});

test("a re-encoded link is repaired, with a warning, and its key stays out of the log", async ({
  person,
  server,
  room,
}) => {
  const ada = await person("Ada");
  const key = newRoomKey();
  await ada.page.goto(`${server.url}/r/${room}%23k=${key.slice(0, -2)}`);
  await expect(ada.get("lobby-refused")).toHaveAttribute("data-reason", "wrong_key");
  for (const marker of ["%23k=", "?k="]) {
    await ada.page.goto(`${server.url}/r/${room}${marker}${key}`);
    await expect(ada.get("key-exposed")).toBeVisible();
    await expect(ada.page).toHaveURL(`${server.url}/r/${room}#k=${key}`);
  }
  await ada.join();
  await expect(ada.get("encryption")).toHaveAttribute("data-state", "on");
  expect(server.log).toContain(room);
  expectNoPartOf(key, [server.log]);
});

test.describe("with accounts", () => {
  test.use({ serverOptions: { flags: ["--limits=off"] } });

  test("a direct message asks first, and search opens the link", async ({ person, server }) => {
    const viewport = { width: 1280, height: 800 };
    const [ada, ben] = [await person("Ada", { viewport }), await person("Ben", { viewport })];
    const seen = wiretap(ada.page);
    const house = new House(server);
    await house.settle(ada);
    await house.settle(ben);
    const key = newRoomKey();
    const address = `${server.url}/r/plans`;
    const link = `${address}#k=${key}`;

    await ada.get("search").pressSequentially(link.slice(0, -1));
    await expect.poll(() => seen.some((frame) => frame.includes('"search"') && frame.includes(address))).toBe(true);
    await ada.get("search").pressSequentially(link.slice(-1));
    await expect(ada.page).toHaveURL(link);
    await expect(ada.get("encryption-notice")).toBeVisible();

    await ada.get("search").fill("Ben");
    await ada.get("found-account").click();
    await ada.get("chat-input").fill(`join ${link}`);
    await ada.get("chat-input").press("Enter");
    await expect(ada.get("confirm-dialog")).toBeVisible();
    expect(await violations(ada.page)).toEqual([]);
    await ada.get("confirm-cancel").click();
    await expect(ada.get("chat-input")).toHaveValue(`join ${link}`);
    await ada.get("chat-input").press("Enter");
    await ada.get("confirm-alternative").click();
    await expect(ben.get("latest")).toHaveText(`join ${address}#k=KEY`);

    await test.step("another tab recognizes the bare key", async () => {
      const tab = await ada.page.context().newPage();
      wiretap(tab, seen);
      await tab.goto(ada.page.url());
      await tab.getByTestId("chat-input").fill(key);
      await tab.getByTestId("chat-input").press("Enter");
      await tab.getByTestId("confirm-cancel").click();
      await tab.close();
    });
    expectNoPartOf(key, [...seen, server.log]);

    await ada.get("chat-input").fill(link);
    await ada.get("chat-input").press("Enter");
    await ada.get("send-key").click();
    await expect.poll(() => seen.join()).toContain(key);
  });
});
