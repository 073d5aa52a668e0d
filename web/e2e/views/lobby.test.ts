import { newRoomKey } from "../src/room-key.ts";
import { describe, expect, test } from "./dom/fixtures.ts";
import { House } from "./dom/house.ts";

test("a missing microphone shows help", async ({ person }) => {
  const ada = person("Ada");
  ada.page.devices.next = "NotFoundError";
  ada.page.devices.enumerateDevices = () => Promise.resolve([]);
  await ada.open("den");
  await expect(ada.get("microphone-help")).toHaveAttribute("data-problem", "none");
});

test("Chinese is selected by browser language or by the language switch", async ({ person }) => {
  const ada = person("小明", { locale: "zh-CN" });
  await ada.open("den");
  await expect(ada.page).toHaveAttribute("lang", /^zh/);
  await expect(ada.get("join")).toHaveText(/\p{Script=Han}/u);
  await ada.join();
  await expect(ada.tile(ada)).toBeVisible();

  const ben = person("Ben");
  await ben.open("den");
  await expect(ben.get("join")).toHaveText(/[A-Za-z]/);
  await ben.get("language").click();
  await expect(ben.get("join")).toHaveText(/\p{Script=Han}/u);
  await expect(ben.page).toHaveAttribute("lang", /^zh/);
});

test("a members-only room rejects guests until the host opens it", async ({ person, server }) => {
  const [ada, ben] = [person("Ada"), person("Ben")];
  await new House(server).settle(ada);
  await ada.get("new-room").click();
  await ada.get("new-room-name").fill("kitchen");
  await ada.get("room-enter-members").check();
  await ada.get("make-room").click();
  await expect(ada.get("new-room-dialog")).toHaveCount(0);
  await expect(ada.page).toHaveURL(`${server.url}/r/kitchen`);

  await ben.page.goto("/r/kitchen");
  await expect(ben.get("lobby-refused")).toHaveAttribute("data-reason", "forbidden");

  await ada.get("room-settings").click();
  await ada.get("room-access").click();
  await ada.get("room-enter-link").check();
  await ada.get("save-room").click();
  await expect(ada.get("save-room")).toBeEnabled();
  await ada.get("room-log").click();
  await expect(ada.get("room-acts").locator("li")).toHaveCount(2);
  await ben.enter("kitchen");
  await expect(ben.get("tile")).toHaveCount(1);
});

describe("--encrypted-rooms=off", () => {
  test.override({ serverOptions: { flags: ["--encrypted-rooms=off"] } });

  test("with encrypted rooms off, there is no switch, and a link with a key says why", async ({ person }) => {
    const [ada, ben] = [person("Ada"), person("Ben")];
    await ada.open("den");
    await ada.get("lobby-other").click();
    await expect(ada.get("lobby-room")).toBeVisible();
    await expect(ada.get("encrypt")).toHaveCount(0);

    await ben.open("den", newRoomKey());
    await expect(ben.get("lobby-refused")).toHaveAttribute("data-reason", "encryption_off");
    await expect(ben.get("join")).not.toBeEnabled();
  });
});

test("the voice bar says Connecting until media has connected", async ({ person, server }) => {
  const ada = person("Ada");
  await new House(server).settle(ada, "/r/tea");
  ada.page.blocksWebRTC = true;
  await ada.get("join-voice").click();
  await expect(ada.get("room")).toHaveAttribute("data-media", "connecting");
  await expect(ada.get("voice-bar")).toContainText("Connecting…");
});
