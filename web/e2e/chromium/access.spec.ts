import { expectAccessible } from "../src/accessible.ts";
import { expect, test } from "../src/fixtures.ts";
import { ask, House } from "../src/house.ts";
import type { Person } from "../src/person.ts";

const viewport = { width: 1280, height: 720 };
const REFUSED = /the server responded with a status of 40[0-9]/;

test.use({ serverOptions: {} });

async function openSection(person: Person, section: string): Promise<void> {
  await person.get("room-row").click();
  await person.get("room-settings").click();
  await person.get(`room-${section}`).click();
}

test("a host sees who came by an invite, and revokes it", async ({ person, server }) => {
  const [ada, gus] = [await person("Ada", { viewport }), await person("Gus", { viewport })];
  await new House(server).settle(ada);
  await ask(ada.page, [["make_room", { name: "vault", enter: "invited" }]]);
  await ada.get("room-row").click();
  await ada.get("room-invite").click();
  await expect(ada.get("invite-add")).toBeVisible();
  await expect(ada.get("invite-link"), "no link until it is asked for").toHaveCount(0);
  await ada.get("invite-guest").click();
  await expect(ada.get("invite-words")).toContainText("read all earlier messages");
  await gus.page.goto(await ada.get("invite-link").inputValue());
  await ada.page.keyboard.press("Escape");
  await gus.join();

  await openSection(ada, "readers");
  await expect(ada.get("access-summary")).toContainText("Only the people below");
  await expect(ada.get("grant")).toContainText(["1 use"]);
  await expect(ada.get("reader")).toContainText(["Server owner", "Guest invite by Ada"]);
  gus.watch.allow(REFUSED);
  await ada.get("revoke-grant").click();
  await ada.get("confirm").click();
  await expect(gus.get("ended")).toContainText("Your invite was revoked");
  await expect(gus.get("ended-primary")).toHaveText("Sign in");
  await expect(ada.get("access-summary")).toBeFocused();
  await expect(ada.get("grant")).toHaveCount(0);
  await expect(ada.get("reader")).toHaveCount(1);
});

test("making a room private names who stays, and removes those unticked", async ({ person, server }) => {
  const [ada, ben] = [await person("Ada", { viewport }), await person("Ben", { viewport })];
  const house = new House(server);
  await house.settle(ada);
  await ask(ada.page, [["make_room", { name: "den", enter: "members" }]]);
  await house.settle(ben, "/r/den");
  await ben.get("join-voice").click();
  await ben.expectConnected();
  await openSection(ada, "access");
  await ada.get("room-enter-invited").check();
  await ada.get("save-room").click();
  await expectAccessible(ada.page);
  await ada.page.getByRole("checkbox", { name: "Ben In the room now" }).uncheck();
  ben.watch.allow(REFUSED);
  await ada.get("confirm").click();
  await expect(ada.get("toast")).toHaveText("Saved.");
  await ada.get("room-readers").click();
  await expect(ada.get("reader")).toHaveCount(1);

  await ada.get("room-access").click();
  await expect(ada.get("room-enter-invited")).toBeChecked(); // a reopened form follows the room list
  await ada.get("room-enter-link").check();
  await ada.get("save-room").click();
  await expect(ada.get("confirm-dialog")).toContainText("earlier messages");
});
