import { expect, test } from "../../src/fixtures.ts";
import { expectToHearEachOther } from "../../src/hearing.ts";
import { House } from "../../src/house.ts";
import type { Person } from "../../src/person.ts";

const WIDE = { width: 1280, height: 720 };

test.use({ serverOptions: {} });

const row = (person: Person, other: Person) =>
  person.page.locator(`[data-testid=message-row][data-name="${other.name}"]`);

test("two users miss, decline and return calls, and both call histories are correct", async ({ person, server }) => {
  const house = new House(server);
  const [ada, ben] = [await person("Ada", { viewport: WIDE }), await person("Ben", { viewport: WIDE })];
  await house.settle(ada);
  await house.settle(ben);

  await test.step("they find and message each other", async () => {
    await ada.get("new-message").click();
    await ada.get("find-people").fill("Ben");
    await ada.get("found-person").filter({ hasText: "Ben" }).click();
    await ada.get("start-writing").click();
    await ada.get("chat-input").fill("Do you have a minute?");
    await ada.get("chat-input").press("Enter");
    await expect(row(ben, ada)).toContainText("Do you have a minute?");
    await expect(row(ben, ada).getByTestId("unread-count")).toContainText("1");
  });

  await test.step("a canceled call counts as missed", async () => {
    await ada.get("conversation-call").click();
    await expect(ben.get("incoming-call")).toContainText("Ada");
    await expect(ada.get("record"), "no voice message while a call rings").toBeDisabled();
    await ada.get("call-cancel").click();
    await expect(ada.get("record")).toBeEnabled();
    await expect(ben.get("incoming-call")).toHaveCount(0);
    await expect(row(ben, ada).getByTestId("unread-count")).toContainText("2");
    await row(ben, ada).click();
    await expect(ben.get("call-message")).toContainText("You missed a call from Ada");
    await expect(row(ben, ada).getByTestId("unread-count")).toHaveCount(0);
  });

  await test.step("a declined call does not count as missed", async () => {
    await ada.get("conversation-call").click();
    await ben.get("call-decline").click();
    await ada.expectOutcome("declined");
    await expect(ben.get("call-message")).toHaveCount(2);
    await expect(ben.get("call-message").last()).not.toContainText("missed");
    await expect(ada.get("call-message").last()).toContainText(/declined/i);
  });

  await test.step("they call back, and talk", async () => {
    await ben.get("conversation-call").click();
    await ada.accept();
    await Promise.all([ada.expectInCall(ben), ben.expectInCall(ada)]);
    await expectToHearEachOther(ada, ben);
    await ben.page.reload();
    await ben.expectInCall(ada);
    await expectToHearEachOther(ada, ben);
    await ada.use("hang-up");
    await ben.expectOutcome("ended");
    for (const [one, other] of [
      [ada, ben],
      [ben, ada],
    ] as const) {
      await expect(row(one, other).getByTestId("unread-count")).toHaveCount(0);
      await expect(one.get("call-message").last()).toContainText(/talked for/);
    }
  });
});
