import { accessToken, API_KEY } from "../src/access-token.ts";
import { expectAccessible } from "../src/accessible.ts";
import { expect, test } from "../src/fixtures.ts";
import { expectToHear } from "../src/hearing.ts";
import { createListenLink } from "../src/listen-link.ts";
import { Proxy } from "../src/proxy.ts";
import { Site } from "../src/site.ts";

test("the listen page plays, shows a later video and the speakers, waits out a pause, and ends with the link", async ({
  person,
  room,
}) => {
  const [ada, cem] = [await person("Ada"), await person("Cem")];
  await ada.enter(room);
  await cem.page.goto(await createListenLink(ada));
  await expect(cem.page).toHaveTitle(room);
  await expect(ada.get("room-broadcast")).toContainText("0 listening");
  await cem.page.keyboard.press("Tab");
  await cem.page.keyboard.press("Enter");
  await expectToHear(cem, [ada.tone]);
  await expect(cem.get("listen-speakers")).toBeHidden();
  await expect(cem.get("listen-video")).toBeHidden();

  await ada.get("show-speakers-switch").check();
  await expect(cem.get("listen-speakers")).toHaveText("Ada");
  await expect(ada.get("room-broadcast")).toContainText("see the names");
  await expectAccessible(cem.page);
  await ada.page.keyboard.press("Escape");
  await ada.use("screen");
  await expect(cem.get("listen-video")).toBeVisible();
  await expect.poll(() => cem.get("listen-video").evaluate((v: HTMLVideoElement) => v.videoWidth)).toBeGreaterThan(160);

  await cem.page.keyboard.press("k");
  await expect(ada.get("room-broadcast")).toContainText("0 listening");
  await cem.page.keyboard.press("k");
  await expect(cem.get("listen-status")).toHaveText("Live");
  cem.watch.allow(/status of 40[134]/);
  await createListenLink(ada);
  await ada.get("pause-link-switch").check();
  await expect(cem.get("listen-status")).toContainText("Waiting");
  await expectToHear(cem, []);
  await expect(cem.get("listen-video")).toBeHidden();
  await expect(ada.get("room-broadcast")).toHaveCount(0);
  await ada.get("pause-link-switch").uncheck();
  await expectToHear(cem, [ada.tone, ada.appearance.screenTone]);

  await ada.get("listen-link-switch").uncheck();
  await expect(cem.get("listen-status")).toContainText("no longer works");
  await expectToHear(cem, []);
});

test("the listen page falls back to Ogg where media is blocked, and reconnects", async ({ person, room, server }) => {
  const proxy = await Proxy.start(server.port);
  try {
    const [ada, cem] = [await person("Ada"), await person("Cem", { origin: proxy.url })];
    cem.watch.allow(/net::ERR_|status of 404/);
    await ada.enter(room);
    await cem.page.route("**/v1/whep/*", async (route) => {
      const response = await route.fetch().catch(() => undefined);
      if (!response) return route.abort();
      return route.fulfill({ response, body: (await response.text()).replace(/^a=candidate.*\r\n/gm, "") });
    });
    await cem.page.goto((await createListenLink(ada)).replace(server.url, proxy.url));
    await cem.get("listen-play").click();
    await expect(cem.get("listen-status")).toContainText("Audio only");
    await expectToHear(cem, [ada.tone]);
    await expect(ada.get("room-broadcast")).toContainText("1 listening");

    await cem.page.unrouteAll();
    proxy.cut();
    await expect(cem.get("listen-status")).toHaveText("Reconnecting…");
    proxy.mend();
    await expect(cem.get("listen-status")).toHaveText("Live");
    await expectToHear(cem, [ada.tone]);
  } finally {
    await proxy.stop();
  }
});

test("any site can embed the listen page", async ({ person, room }) => {
  const [ada, cem, site] = [await person("Ada"), await person("Cem"), await Site.start()];
  try {
    cem.watch.allow(/request to another host/);
    await ada.enter(room);
    await createListenLink(ada);
    site.pages.set("/", await ada.get("listen-embed").inputValue());
    await cem.page.goto(site.origin);
    const frame = cem.page.frameLocator("iframe");
    await frame.getByRole("button", { name: "Play" }).click();
    await expect(frame.getByRole("status")).toHaveText("Live");
  } finally {
    await site.stop();
  }
});

test.describe("with access tokens", () => {
  const key = `${API_KEY.id}:${API_KEY.secret}`;
  test.use({ serverOptions: { flags: [`--api-key=${key}`] } });

  test("a host in a timeout ends the broadcast", async ({ person, room, server }) => {
    const ada = await person("Ada", { token: accessToken("ada", "Ada", "host") });
    const ben = await person("Ben", { token: accessToken("ben", "Ben", "host") });
    await ada.enter(room);
    await ben.enter(room);
    await createListenLink(ben); // the timeout would suspend a link of her own
    await fetch(`${server.url}/v1/rpc`, {
      method: "POST",
      headers: { Authorization: `Basic ${btoa(key)}`, "Content-Type": "application/json" },
      body: JSON.stringify({ jsonrpc: "2.0", id: 1, method: "timeout", params: { user: "ada", duration: 600_000 } }),
    });
    await ada.get("end-broadcast").click();
    await ada.get("confirm").click();
    await expect(ada.get("room-broadcast")).toHaveCount(0);
  });
});
