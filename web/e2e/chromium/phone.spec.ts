import { expectAccessible } from "../src/accessible.ts";
import { expect, test } from "../src/fixtures.ts";
import { Handset } from "../src/handset.ts";
import { ask, House } from "../src/house.ts";

/** The trunk of the running test. */
let handset: Handset;

test.use({
  serverOptions: async ({}, use) => {
    handset = await Handset.open("+15550100000");
    await use({
      flags: [
        `--sip-trunk=sip:127.0.0.1:${handset.port}`,
        "--sip-listen=127.0.0.1:0",
        "--sip-number=+1 555 0199",
        "--sip-dial-prefix=+1555",
      ],
    });
    handset.close();
  },
});

test("a host switches dial-in on and calls a phone, and invitations have the PIN", async ({ person, server, room }) => {
  const [ada, ben] = [await person("Ada", { viewport: { width: 1280, height: 800 } }), await person("Ben")];
  await new House(server).settle(ada);
  await ask(ada.page, [["make_room", { name: room, enter: "link" }]]);
  await ada.page.goto(`${server.url}/r/${room}`);
  await ada.get("join-voice").click();
  await ada.expectConnected();
  await ben.enter(room);
  await ada.get("copy-link").click();
  await ada.get("dial-in-switch").check();
  await expect(ada.get("dial-in-pin")).toHaveText(/^\d{3} \d{3} \d{4}#$/);
  const pin = (await ada.get("dial-in-pin").textContent()) ?? "";

  await ada.get("phone-number").fill("+1 900 555 0100");
  await ada.page.keyboard.press("Enter");
  await expect(ada.get("dial-in")).toContainText("only calls numbers that start with +1555");
  await ada.get("phone-number").fill("+1 555 010 1234");
  await ada.get("phone-call").click();
  await expect(ada.get("phone-status")).toHaveText("+15550101234 Busy");
  await expectAccessible(ada.page);

  await ben.get("copy-link").click();
  await expect(ben.get("dial-in-pin")).toHaveText(pin);
  await expect(ben.page.getByRole("link", { name: "+1 555 0199" })).toHaveAttribute(
    "href",
    `tel:+15550199,,${pin.replace(/\D/g, "")}%23`,
  );
  await expect(ben.get("dial-in-switch")).toHaveCount(0);
  await expect(ben.get("phone-number")).toHaveCount(0);
});

test("a host names a caller, and everyone sees them on hold", async ({ person, server, room }) => {
  const [ada, ben] = [await person("Ada", { viewport: { width: 1440, height: 900 } }), await person("Ben")];
  await new House(server).settle(ada);
  await ask(ada.page, [["make_room", { name: room, enter: "link" }]]);
  await ada.page.goto(`${server.url}/r/${room}`);
  await ada.get("join-voice").click();
  await ada.expectConnected();
  await ben.enter(room);
  await ada.get("copy-link").click();
  await ada.get("dial-in-switch").check();
  await ada.get("phone-number").fill("+1 555 010 0000");
  await ada.get("phone-name").fill("Grandma");
  await ada.get("phone-call").click();
  await expect(ada.get("phone-status")).toContainText("Answered");
  handset.press("1");
  await expect(ben.page.locator('[data-participant-name="☎ Grandma"]')).toBeVisible();
  await ada.page.keyboard.press("Escape");

  await ada.page.locator('[data-participant-name="☎ Grandma"]').getByTestId("tile-open").click();
  await ada.get("person-rename-caller").click();
  await expect(ada.get("caller-name")).toHaveValue("Grandma");
  await expectAccessible(ada.page);
  await ada.get("caller-name").fill("Dr. Wu");
  await ada.page.keyboard.press("Enter");
  const tile = ben.page.locator('[data-participant-name="☎ Dr. Wu"]');
  await expect(tile).toBeVisible();
  handset.hold();
  await expect(tile.getByTestId("tile-on-hold")).toBeVisible();
  await expect(tile.getByTestId("tile-open")).toHaveAccessibleName(/On hold/);
});
