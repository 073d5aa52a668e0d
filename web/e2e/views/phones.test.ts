import { expect, test } from "./dom/fixtures.ts";
import { ask, House } from "./dom/house.ts";

const ANDROID = "Mozilla/5.0 (Linux; Android 10; K) Chrome/140.0.0.0 Mobile";

test("a host can mute somebody who appears muted, as a locked phone does", async ({ person }) => {
  const [ada, ben] = [person("Ada"), person("Ben")];
  for (const one of [ada, ben]) await one.enter("tea");
  await ben.get("mute").click();
  await expect(ada.tile(ben)).toHaveAttribute("data-muted", "true");
  await ada.openMenu(ben);
  await ada.get("person-moderation").click();
  await expect(ada.get("person-mute")).toBeEnabled();
  await ada.get("person-mute").click();
  await ada.get("host-tools").click();
  await expect(ada.get("mute-everyone")).toBeEnabled();
});

test("a phone that nobody has touched asks for the click that a ring needs", async ({ person, server }) => {
  const ada = person("Ada");
  await new House(server).settle(ada);
  ada.page.navigator = { userAgent: ANDROID, userActivation: { hasBeenActive: false } };
  await ada.page.reload();
  await expect(ada.get("sounds-blocked")).toBeVisible();
});

test("inside another app, the address keeps its invite beside the key", async ({ person, server }) => {
  const [ada, gus] = [person("Ada"), person("Gus")];
  await new House(server).settle(ada);
  const [, { token }] = (await ask(ada.page, [
    ["make_room", { name: "vault", enter: "invited" }],
    ["invite", { room: "vault" }],
  ])) as [unknown, { token: string }];
  const key = "A".repeat(43);
  gus.page.navigator = { userAgent: `${ANDROID} MicroMessenger/8.0` };
  await gus.page.goto(`/r/vault#k=${key}&token=${token}`);
  await gus.get("lobby-name").fill("Gus");
  await gus.get("join").click();
  await expect(gus.get("room")).toBeVisible();
  expect(gus.page.window.location.hash).toContain(token);
});
