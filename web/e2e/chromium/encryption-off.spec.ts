import { expect, test } from "../src/fixtures.ts";
import { newRoomKey } from "../src/room-key.ts";

test.use({ serverOptions: { flags: ["--encrypted-rooms=off"] } });

test("with encrypted rooms off, there is no switch, and a link with a key says why", async ({ person, room }) => {
  const [ada, ben] = [await person("Ada"), await person("Ben")];
  await ada.open(room);
  await ada.get("lobby-other").click();
  await expect(ada.get("lobby-room")).toBeVisible();
  await expect(ada.get("encrypt")).toHaveCount(0);

  await ben.open(room, newRoomKey());
  await expect(ben.get("lobby-refused")).toHaveAttribute("data-reason", "encryption_off");
  await expect(ben.get("join")).toBeDisabled();
});
