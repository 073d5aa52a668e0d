import { API_KEY } from "../../src/access-token.ts";
import { expect, test } from "../../src/fixtures.ts";
import { expectToHearEachOther } from "../../src/hearing.ts";
import { serverMenu } from "../../src/server-menu.ts";
import { becomeOwner, makeAccount } from "../../src/signing-in.ts";

const WIDE = { width: 1280, height: 720 };

// No guest access, as on a server with a public domain.
test.use({ serverOptions: { flags: [`--api-key=${API_KEY.id}:${API_KEY.secret}`] } });

test("an owner sets up a private server, and friends join with the default invite link", async ({ person, server }) => {
  const [ada, ben] = [await person("Ada", { viewport: WIDE }), await person("Ben", { viewport: WIDE })];
  await becomeOwner(ada, server);
  await ada.get("first-room").click();
  await ada.get("new-room-name").fill("Reading room");
  await ada.get("make-room").click();
  await expect(ada.get("read-room")).toContainText("Reading room");

  await test.step("the room link admits a friend before anyone has joined voice", async () => {
    await ada.get("first-invite").click();
    await ada.get("invite-guest").click();
    await expect(ada.get("invite-link")).toHaveValue(/#token=/);
    await ben.page.goto(await ada.get("invite-link").inputValue());
    await ada.page.keyboard.press("Escape");
    await ben.join();
    await ada.get("join-voice").click();
    await ada.expectConnected();
    await expectToHearEachOther(ada, ben);
  });

  await test.step("a visitor to the base URL is shown how to get access", async () => {
    const dan = await person("Dan", { viewport: WIDE });
    await dan.page.goto(server.url);
    await expect(dan.get("open-sign-in").first()).toBeVisible();
    await expect(dan.get("join"), "no join form that would fail").toHaveCount(0);

    // The card with the link is still open.
    await serverMenu(ada, "people");
    await ada.get("house-invitations").click();
    await ada.get("make-link").click();
    await dan.page.goto(await ada.get("made-link").getByRole("textbox").inputValue());
    await makeAccount(dan);
    await expect(dan.get("read-room"), "a new member lands in the first room").toContainText("Reading room");
    await dan.get("join-voice").click();
    await dan.expectConnected();
    await expect(ben.tile(dan)).toBeVisible();
  });
});
