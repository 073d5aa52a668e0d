import { expect, test } from "../src/fixtures.ts";
import { expectToHear } from "../src/hearing.ts";

// A reloading page has one sixth of the grace period to reconnect. The default 5 s is too short on a loaded machine.
test.use({ serverOptions: { flags: ["--grace=3m"] } });

test("a reload rejoins the room with the same identity, and another tab offers to take over", async ({
  person,
  room,
  server,
}) => {
  const [ada, ben] = [await person("Ada"), await person("Ben")];
  await ada.enter(room);
  await ben.enter(room);
  await ben.say("/w Ada psst");
  await ada.openChat();
  await expect(ada.get("whisper-message")).toContainText("psst");
  await expect(ada.tile(ada)).toHaveAttribute("data-role", "host");
  const look = () =>
    ben
      .tile(ada)
      .evaluate((tile) => [tile.dataset.participantId, tile.dataset.role, tile.style.getPropertyValue("--hue")]);
  const before = await look();

  await test.step("a reload", async () => {
    await ada.page.reload();
    await ada.expectConnected();
    await expect(ben.tile(ada)).toHaveAttribute("data-state", "active");
    expect(await look()).toEqual(before);
    await expect(ada.tile(ada)).toHaveAttribute("data-role", "host");
    await expect(ada.get("whisper-message")).toContainText("psst");
    await expectToHear(ben, [ada.tone]);
    await expectToHear(ada, [ben.tone]);
    await ben.say("/w Ada still there?");
    await expect(ada.get("whisper-message").last()).toContainText("still there?");
  });

  await test.step("muted stays muted", async () => {
    await ada.get("mute").click();
    await ada.page.reload();
    await ada.expectConnected();
    await expect(ada.get("mute")).toHaveAttribute("aria-pressed", "true");
    expect(await look()).toEqual(before);
    await ada.get("mute").click();
    await expect(ben.tile(ada)).toHaveAttribute("data-muted", "false");
  });

  await test.step("a second tab takes over from the first", async () => {
    const now = await look();
    const second = await ada.page.context().newPage();
    await second.goto(`${server.url}/r/${room}`);
    await expect(second.getByTestId("elsewhere")).toContainText("You’re already in this room in another tab.");
    await second.getByTestId("take-over").click();
    await expect(second.getByTestId("room")).toHaveAttribute("data-media", "connected");
    await expect(ada.get("ended")).toHaveAttribute("data-reason", "replaced");
    await expect(ben.get("tile")).toHaveCount(2);
    expect(await look()).toEqual(now);
    await expectToHear(ben, [ada.tone]);

    await ada.get("ended-primary").click(); // "Switch to this device"
    await ada.expectConnected();
    await expect(second.getByTestId("ended")).toHaveAttribute("data-reason", "replaced");
    expect(await look()).toEqual(now);
    await second.goto(`${server.url}/r/${room}`);
    await expect(second.getByTestId("elsewhere")).toBeVisible();
    await ada.page.close({ runBeforeUnload: false });
    await expect(second.getByTestId("elsewhere"), "the other tab is gone").toHaveCount(0);
  });
});
