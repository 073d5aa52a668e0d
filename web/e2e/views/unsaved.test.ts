import { expect, test } from "./dom/fixtures.ts";
import { ask, House } from "./dom/house.ts";

test("a settings page asks before it discards changes", async ({ person, server }) => {
  const ada = person("Ada");
  const { page } = ada;
  await new House(server).settle(ada);
  await ask(page, [["make_room", { name: "den" }]]);
  await ada.get("room-row").click();
  await ada.get("room-settings").click();
  await ada.get("room-title-field").fill("The den");

  // The sections of one form keep them.
  await ada.get("room-access").click();
  await expect(ada.get("room-limit")).toBeVisible();
  await expect(ada.get("unsaved")).toHaveText("You have unsaved changes.");
  await page.getByRole("tab", { name: "General" }).click();

  const waysToLeave = [
    () => ada.get("page-close").click(),
    () => page.type("{Escape}"),
    () => ada.get("room-log").click(),
    () => Promise.resolve(page.window.history.back()),
  ];
  for (const leave of waysToLeave) {
    await leave();
    await ada.get("confirm-cancel").click();
    await expect(ada.get("room-title-field")).toHaveValue("The den");
  }

  // Closing during a save waits for it.
  await ada.get("save-room").click();
  await page.type("{Escape}");
  await expect(ada.get("room-settings-dialog")).toHaveCount(0);
  await expect(ada.get("room-title")).toHaveText("The den");

  // Discard goes on.
  await ada.get("home-settings").click();
  await ada.get("account-profile").click();
  await ada.get("profile-name").fill("Eve");
  await ada.get("settings-appearance").click();
  await ada.get("confirm").click();
  await ada.get("account-profile").click();
  await expect(ada.get("profile-name")).toHaveValue("Ada");
});
