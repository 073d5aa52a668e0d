import { expect, test } from "../../src/fixtures.ts";
import { expectToHear } from "../../src/hearing.ts";
import { ask, House } from "../../src/house.ts";
import type { Person } from "../../src/person.ts";

const WIDE = { width: 1280, height: 720 };

test.use({ serverOptions: {} });

const file = (name: string) => ({ name, mimeType: "text/plain", buffer: Buffer.from(`this is ${name}`) });

/** Sends a message with a file and waits until the recipient has both. */
async function sends(from: Person, to: Person, text: string): Promise<void> {
  const name = `${text.replaceAll(" ", "-")}.txt`;
  await from.openChat();
  await from.get("attach-input").setInputFiles(file(name));
  await from.get("chat-input").fill(text);
  await from.get("chat-input").press("Enter");
  const post = to.get("chat-message").filter({ hasText: text });
  await expect(post.getByTestId("post-file")).toContainText(name);
  await expect(from.get("tray")).toHaveCount(0);
}

test("a guest keeps their identity after leaving, rejoining and changing rooms", async ({ person, server }) => {
  const [ada, gus] = [await person("Ada", { viewport: WIDE }), await person("Gus", { viewport: WIDE })];
  await new House(server).settle(ada);
  await ask(ada.page, [
    ["make_room", { name: "porch" }],
    ["make_room", { name: "den" }],
  ]);
  const goes = async (room: string) => {
    await ada.page.locator(`[data-testid=room-row][data-room="${room}"]`).click();
    await ada.get("join-voice").click();
    await ada.expectConnected();
    await ada.openChat();
  };
  await goes("porch");
  await gus.enter("porch");
  await expectToHear(ada, [gus.tone]);
  await sends(gus, ada, "the first one");
  const user = () =>
    ada
      .tile(gus)
      .evaluate(
        (tile) => getComputedStyle(tile).getPropertyValue("--hue") || tile.innerHTML.match(/--hue: ?(\d+)/)?.[1],
      );
  const colour = await user();

  await test.step("they whisper and leave", async () => {
    await gus.openMenu(ada);
    await gus.get("person-whisper").click();
    await gus.get("chat-input").fill("back in a minute");
    await gus.get("chat-input").press("Enter");
    await expect(ada.get("whisper-message")).toContainText("back in a minute");
    await gus.get("mute").click();
    await expect(ada.tile(gus)).toHaveAttribute("data-muted", "true");
    await gus.get("leave").click();
    await expect(ada.tile(gus)).toHaveCount(0);
  });

  await test.step("rejoining restores their mute state, whispers and color", async () => {
    await gus.get("ended-primary").click();
    await gus.expectConnected();
    await expect(ada.tile(gus)).toHaveAttribute("data-muted", "true");
    expect(await user()).toBe(colour);
    await gus.openChat();
    await expect(gus.get("whisper-message")).toContainText("back in a minute");
    await ada.get("whisper-reply").first().click();
    await ada.get("chat-input").fill("there you are");
    await ada.get("chat-input").press("Enter");
    await expect(gus.get("whisper-message").last()).toContainText("there you are");
    await ada.get("whisper-cancel").click();
    if (await gus.get("whisper-cancel").isVisible()) await gus.get("whisper-cancel").click();
    await sends(gus, ada, "the second one");
    await gus.get("mute").click();
    await expectToHear(ada, [gus.tone]);
  });

  await test.step("they switch rooms and can send there too", async () => {
    await gus.get("leave").click();
    await goes("den");
    await gus.enter("den");
    await sends(gus, ada, "the third one");
    await gus.page.reload();
    await gus.expectConnected();
    await sends(gus, ada, "the fourth one");
    await sends(ada, gus, "one from the house");
  });
});
