import { expect, test } from "./dom/fixtures.ts";
import { House } from "./dom/house.ts";

const ANDROID = "Mozilla/5.0 (Linux; Android 10; K) Chrome/140.0.0.0 Mobile";

test("a host can mute somebody who appears muted, as a locked phone does", async ({ person }) => {
  const [ada, ben] = [person("Ada"), person("Ben")];
  for (const one of [ada, ben]) await one.enter("tea");
  await ben.get("mute").click();
  await expect(ada.tile(ben)).toHaveAttribute("data-muted", "true");
  await expect(ada.tile(ada)).toHaveAttribute("data-role", "host");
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
