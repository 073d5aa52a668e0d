import { expectAccessible } from "../src/accessible.ts";
import { expect, test } from "../src/fixtures.ts";
import { ask, House } from "../src/house.ts";
import { setPageFocused } from "../src/page-visibility.ts";

const WIDE = { width: 1440, height: 900 };

// Accounts are per server, so each test starts its own.
test.use({ serverOptions: { flags: ["--limits=off"] } });

test("mentions reach a member in a room that they never opened, and wait for their attention", async ({
  person,
  server,
}) => {
  const [ada, cy] = [await person("Ada", { viewport: WIDE }), await person("Cy Lee", { viewport: WIDE })];
  const house = new House(server);
  await house.settle(ada);
  await house.settle(cy);
  await ask(ada.page, [["make_room", { name: "news", textOnly: true }]]);
  await ada.page.goto(`${server.url}/r/news`);
  const write = async (who: typeof ada, text: string) => {
    await who.get("chat-input").fill(text);
    await who.get("chat-input").press("Enter");
  };
  const row = cy.page.locator("[data-testid=room-row][data-room=news]");

  await test.step("a plain message, @everyone and a pasted name", async () => {
    await write(ada, "hello");
    await expect(row.getByTestId("unread-dot")).toBeVisible();
    await write(ada, "@everyone doors open");
    await write(ada, "@cy lee are you coming?");
    await expect(cy.get("inbox-count")).toHaveText("2");
  });

  await test.step("the inbox leads to the message", async () => {
    await cy.get("inbox").click();
    await expect(cy.get("inbox-entry")).toHaveText([/are you coming/u, /doors open/u]);
    await expectAccessible(cy.page);
    await cy.get("inbox-open").first().click();
    await expect(cy.page.locator(".mention.self")).toHaveText(["@everyone", "@Cy Lee"]);
    await expect(cy.get("inbox-count")).toHaveCount(0);
  });

  await test.step("a window without the focus reads nothing", async () => {
    await cy.page.evaluate(setPageFocused, false);
    await write(ada, "@here last call");
    await expect(cy.get("chat-message").last()).toContainText("last call");
    await expect(cy.get("inbox-count")).toHaveText("1");
    await cy.page.evaluate(setPageFocused, true);
    await expect(cy.get("inbox-count")).toHaveCount(0);
  });

  await test.step("a message that is marked as unread stays so", async () => {
    await cy.get("chat-message").last().hover();
    await cy.get("message-more").last().click();
    await cy.get("message-unread").click();
    await write(ada, "one more");
    await expect(cy.get("chat-message").last()).toContainText("one more");
    await expect(cy.get("inbox-count")).toHaveText("1");
    await cy.get("chat-mark-read").click();
    await expect(cy.get("inbox-count")).toHaveCount(0);
  });

  await test.step("a member learns that @everyone is for hosts", async () => {
    await write(cy, "@everyone me too");
    await expect(cy.page.getByText("you aren’t allowed to notify @everyone").first()).toBeVisible();
  });
});
