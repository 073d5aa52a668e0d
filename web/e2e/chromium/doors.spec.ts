import { expect, test } from "../src/fixtures.ts";
import { expectToHear, expectToHearEachOther } from "../src/hearing.ts";
import { ask, House } from "../src/house.ts";
import type { Person } from "../src/person.ts";

const WIDE = { width: 1280, height: 720 };

/** Console errors for rejected join attempts. */
const REFUSED = /the server responded with a status of 40[0-9]/;

const invitationOf = async (person: Person): Promise<string> => {
  await expect(person.get("invite-link")).toHaveValue(/#token=/);
  return person.get("invite-link").inputValue();
};

test.describe("invitation-only server", () => {
  test.use({ serverOptions: { flags: [`--api-key=test:${"s".repeat(32)}`] } });

  test("the default invite link admits friends, and an expired one locks no one out", async ({ person, server }) => {
    const [ada, ben, cleo] = [
      await person("Ada", { viewport: WIDE }),
      await person("Ben", { viewport: WIDE }),
      await person("Cleo", { viewport: WIDE }),
    ];
    await new House(server).settle(ada);
    await ada.get("first-room").click();
    await ada.page.keyboard.type("Reading room");
    await ada.get("make-room").click();
    await expect(ada.get("room-title")).toHaveText("Reading room");
    await ada.get("room-invite").click();
    await ada.get("invite-guest").click();
    await expect(ada.get("invite-words")).toHaveAttribute("data-for", "anyone");
    const week = await invitationOf(ada);
    await ada.get("invite-end").selectOption({ label: "1 hour" });
    await expect(ada.get("invite-link")).not.toHaveValue(week);
    const link = await invitationOf(ada);
    await ada.page.keyboard.press("Escape");
    await ada.get("join-voice").click();
    await ada.expectConnected();

    await ben.page.goto(link);
    await expect(ben.page.getByRole("heading", { level: 1 })).toContainText("Reading room");
    await expect(ben.get("join")).toBeInViewport({ ratio: 1 });
    await ben.join();
    await expectToHearEachOther(ada, ben);

    cleo.watch.allow(REFUSED);
    await cleo.page.goto(`${link.slice(0, -4)}AAAA`);
    await expect(cleo.get("lobby-uninvited")).toHaveAttribute("data-ran-out", "true");
    await expect(cleo.get("open-sign-in")).toBeVisible();
    await cleo.page.goto(server.url);
    await expect(cleo.get("lobby-uninvited")).toHaveAttribute("data-ran-out", "false");
    await cleo.page.goto(link);
    await cleo.join();
    await expectToHear(ada, [ben.tone, cleo.tone]);
  });
});

test.describe("server with guest access", () => {
  test.use({ serverOptions: {} });

  test("the base URL leads to the occupied room, and so does its name in a different case", async ({
    person,
    server,
  }) => {
    const [ada, ben, cleo, dan] = [
      await person("Ada", { viewport: WIDE }),
      await person("Ben", { viewport: WIDE }),
      await person("Cleo", { viewport: WIDE }),
      await person("Dan", { viewport: WIDE }),
    ];
    await ada.page.goto(server.url);
    await expect(ada.get("lobby-verdict")).toBeVisible();
    await expect(ada.get("join"), "without scrolling").toBeInViewport({ ratio: 1 });
    await ada.join();
    await ben.page.goto(server.url);
    await expect(ben.get("lobby-lively")).toBeChecked();
    await ben.join();
    await expectToHearEachOther(ada, ben);

    await new House(server).settle(cleo);
    await ask(cleo.page, [["make_room", { name: "tea", title: "Tea time" }]]);
    await cleo.page.goto(`${server.url}/r/Tea`);
    await expect(cleo.get("room-title")).toHaveText("Tea time");
    await cleo.get("join-voice").click();
    await cleo.expectConnected();
    await dan.page.goto(`${server.url}/r/TEA`);
    await dan.join();
    await expectToHearEachOther(cleo, dan);
    await expect(dan.get("room-name")).toHaveText("Tea time");
  });
});
