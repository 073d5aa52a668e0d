import { expect, test } from "../src/fixtures.ts";
import { ask, House } from "../src/house.ts";

test.use({ serverOptions: {} });

const phone = { viewport: { width: 390, height: 800 }, touch: true };

test("on a phone, Back closes one menu, sheet or dialog at a time", async ({ person, server }) => {
  const ada = await person("Ada", phone);
  const { page } = ada;
  await new House(server).settle(ada);
  const [{ room }] = (await ask(page, [["make_room", { name: "den" }]])) as [{ room: { conversation: string } }];
  await ask(page, [["post", { conversation: room.conversation, text: "Tea at five" }]]);

  async function expectBackToClose(layer: string) {
    await expect(ada.get(layer)).toBeVisible();
    const address = page.url();
    await page.evaluate(() => history.back());
    await expect(ada.get(layer)).toHaveCount(0);
    expect(page.url()).toBe(address);
  }

  await ada.get("server-name").click();
  await expectBackToClose("server-menu");
  await ada.get("server-name").click();
  await ada.get("menu-new-room").click();
  await expectBackToClose("new-room-dialog");

  await ada.get("room-row").click();
  await ada.get("chat-message").click({ button: "right" });
  await expect(ada.get("menu-message"), "the sheet shows its message").toContainText("Tea at five");
  await expectBackToClose("message-menu");
  await ada.get("chat-message").click({ button: "right" });
  await ada.get("message-emoji").click();
  await expectBackToClose("emoji-picker");

  await test.step("a confirmation closes before the page beneath it", async () => {
    await ada.get("room-more").click();
    await ada.get("menu-room-settings").click();
    await page.getByRole("tab", { name: "General" }).click();
    await ada.get("room-title-field").fill("The den");
    await ada.get("page-close").click();
    await expectBackToClose("confirm");
    await expect(ada.get("room-title-field")).toHaveValue("The den");
    await ada.get("page-close").click();
    await ada.get("confirm").click();
  });

  await test.step("what was closed by touch costs no press, also after a reload", async () => {
    await ada.get("room-more").click();
    await page.touchscreen.tap(195, 20);
    await page.reload();
    await expect(ada.get("join-voice")).toBeVisible();
    await page.evaluate(() => history.back());
    await expect(ada.get("room-row")).toBeVisible();
  });
});
