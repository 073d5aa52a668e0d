import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test as base } from "../src/fixtures.ts";
import { secondDevice } from "../src/house.ts";
import { Server } from "../src/server.ts";
import {
  appOf,
  appServedBy,
  changeSettings,
  expectChangedSettings,
  Meeting,
  openGoneViewInIdleTab,
  openGoneViewsInRoom,
  ROOM,
  VIEWPORT,
} from "./meeting.ts";
import { releaseBinary } from "./releases.ts";

const test = base.extend({
  // eslint-disable-next-line no-empty-pattern -- Playwright reads the fixtures from this pattern
  server: async ({}, use, info) => {
    const data = mkdtempSync(join(tmpdir(), "hubbub-upgrade-"));
    const server = await Server.start({ binary: releaseBinary(), flags: [`--data=${data}`, "--limits=off"] });
    await use(server);
    await server.stop();
    if (info.status !== info.expectedStatus) console.log(`--- server\n${server.log}`);
    rmSync(data, { recursive: true });
  },
});

test("open tabs outlast the upgrade of a single server", async ({ person, server }) => {
  const meeting = new Meeting(server);
  const [ada, ben] = [await person("Ada", { viewport: VIEWPORT }), await person("Ben", { viewport: VIEWPORT })];
  for (const someone of [ada, ben]) await meeting.admit(someone);
  await changeSettings(ada);
  await ben.say("/w Ada between us");
  await ben.get("chat-input").press("Escape");
  const directMessage = ada.get("message-row").filter({ hasText: "between us" });
  await expect(directMessage).toHaveCount(1);
  await ada.get("chat-input").fill("half a sen");
  await meeting.expectWorking();
  const reader = { page: await secondDevice(ada, `/r/${ROOM}`) };
  const oldApp = await appOf(ada.page);

  await test.step("the server restarts with the new binary", async () => {
    const silence = await meeting.longestSilence(async () => {
      await server.stop();
      await expect(ben.get("room")).toHaveAttribute("data-state", "reconnecting");
      await meeting.say(ben, "Sent while the server is down");
      await server.startUpgraded();
      for (const someone of [ada, ben]) await someone.expectConnected();
    });
    console.log(`restart: ${silence} ms without audio`);
    await expect(ada.get("chat-input")).toHaveValue("half a sen");
    await meeting.expectWorking();
    await meeting.expectHistory(reader);
    for (const { page } of [ada, ben, reader]) expect(await appOf(page)).toBe(oldApp);
  });
  const newApp = await appServedBy(server);

  await test.step("old tabs open views that they have not downloaded", async () => {
    await openGoneViewInIdleTab(reader.page);
    await meeting.expectHistory(reader);
    await reader.page.close();
    await openGoneViewsInRoom(ada);
    await expect(ada.get("chat-input")).toHaveValue("half a sen");
    await expectChangedSettings(ada);
    await meeting.expectWorking();
  });

  await test.step("a reload keeps the session, the room, the draft and the settings", async () => {
    await ada.page.reload();
    expect(await appOf(ada.page)).toBe(newApp);
    await expect(ada.get("chat-input")).toHaveValue("half a sen");
    await expect(directMessage).toHaveCount(1);
    await expectChangedSettings(ada);
    await meeting.expectWorking();
    expect(await appOf(ben.page)).toBe(oldApp);
  });
  for (const { page } of [ada, ben]) await page.close();
});
