import { expect, test } from "../src/fixtures.ts";
import { secondDevice } from "../src/house.ts";
import type { Person } from "../src/person.ts";
import { newRoomKey } from "../src/room-key.ts";
import { becomeOwner, makeAccount, PASSWORD } from "../src/signing-in.ts";

// Accounts are per server, so the test starts its own.
test.use({ serverOptions: { flags: ["--limits=off"] } });

async function openSignIn(person: Person): Promise<void> {
  await person.get("settings").click();
  await person.get("settings-sign-in").click();
}

test("guests sign up and in within an encrypted room, and another tab takes over", async ({ person, server, room }) => {
  const key = newRoomKey();
  const viewport = { width: 1280, height: 800 };
  const [owner, ada, ben, cleo] = [
    await person("Olga"),
    await person("Ada"),
    await person("Ben", { viewport }),
    await person("Cleo"),
  ];
  await becomeOwner(owner, server, "open");
  await owner.page.close();
  for (const one of [ada, ben, cleo]) await one.enter(room, "muted", key);

  await openSignIn(ben);
  await ben.get("to-sign-up").click();
  await makeAccount(ben, "Robert");
  await openSignIn(cleo);
  await cleo.get("sign-in-login").fill("olga");
  await cleo.get("sign-in-password").fill(PASSWORD);
  await cleo.get("sign-in").click();
  for (const name of ["Robert", "Olga"]) await expect(ada.tile({ name })).toBeVisible();
  for (const one of [ada, ben, cleo]) {
    await expect(one.get("encryption")).toHaveAttribute("data-code", /\d/u);
    await expect(one.get("encryption")).not.toHaveAttribute("data-warning");
  }

  const tab = await secondDevice(ben, "/");
  await tab.getByTestId("room-row").click();
  await tab.getByTestId("join-voice").filter({ hasText: "Switch here" }).click();
  await expect(tab.getByTestId("encryption")).toHaveAttribute("data-state", "on");
  await expect(tab).toHaveURL(new RegExp(`/r/${room}#k=`, "u"));
});
