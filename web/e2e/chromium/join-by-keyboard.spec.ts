import { expect, test } from "../src/fixtures.ts";
import { ask, House } from "../src/house.ts";

test.use({ serverOptions: {} });

test("after the quick switcher, Join voice is the next Tab stop, and has a shortcut", async ({ person, server }) => {
  const ada = await person("Ada");
  const { keyboard } = ada.page;
  await new House(server).settle(ada);
  await ask(ada.page, [["make_room", { name: "den" }]]);
  await ada.get("room-row").waitFor();
  await keyboard.press("Control+K");
  await ada.get("switcher-input").fill("#den");
  await keyboard.press("Enter");
  await expect(ada.get("chat-input")).toBeVisible();
  await expect(ada.get("join-voice")).not.toBeFocused();
  await keyboard.press("Tab");
  await expect(ada.get("join-voice")).toBeFocused();

  await ada.get("chat-input").fill("half a sentence");
  await keyboard.press("Control+Shift+Enter");
  await ada.expectConnected();
  await expect(ada.get("chat-message")).toHaveCount(0);
});
