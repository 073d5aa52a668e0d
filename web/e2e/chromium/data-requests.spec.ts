import { readFile } from "node:fs/promises";
import { expectAccessible } from "../src/accessible.ts";
import { expect, test } from "../src/fixtures.ts";
import { ask, House } from "../src/house.ts";
import { serverMenu } from "../src/server-menu.ts";

const viewport = { width: 1440, height: 900 };

// Accounts are per server, so the test starts its own.
test.use({ serverOptions: { flags: ["--limits=off"] } });

test("an owner sets a retention period, answers a data request and exports the audit log", async ({
  person,
  server,
}) => {
  const [ada, ben] = [await person("Ada", { viewport }), await person("Ben", { viewport })];
  const house = new House(server);
  for (const one of [ada, ben]) await house.settle(one);
  await ask(ada.page, [["make_room", { name: "den" }]]);
  await ben.page.goto(`${server.url}/r/den`);
  await ben.get("chat-input").fill("I am Ben");
  await ben.get("chat-input").press("Enter");
  await serverMenu(ada, "people");

  async function download(testid: string): Promise<{ name: string; content: string }> {
    const [file] = await Promise.all([ada.page.waitForEvent("download"), ada.get(testid).click()]);
    return { name: file.suggestedFilename(), content: await readFile(await file.path(), "utf8") };
  }

  await test.step("a retention period is confirmed, and shown to members", async () => {
    await ada.get("house-server").click();
    await ada.get("server-retention").selectOption("30");
    await ada.get("save-server").click();
    await expect(ada.get("confirm-dialog")).toContainText("No message is that old yet.");
    await ada.get("confirm").click();
    await expect(ben.page.getByText("Messages on this server are deleted after 30 days.")).toBeVisible();
  });

  await test.step("an export takes the owner’s password", async () => {
    await ada.get("house-people").click();
    await ada.page.locator("[data-testid=account][data-name=Ben]").getByTestId("manage").click();
    await ada.get("export-account").click();
    await ada.get("data-request-password").fill("not the password");
    await ada.get("data-request-confirm").click();
    await expect(ada.get("data-request-problem")).toContainText("incorrect");
    await expectAccessible(ada.page);
    await ada.get("data-request-password").fill("open sesame");
    const { name, content } = await download("data-request-confirm");
    expect(name).toMatch(/^hubbub-ben.*\.zip$/iu);
    expect(content).toContain("data.json");
  });

  await test.step("a deletion signs the user out", async () => {
    await ada.get("remove-account").click();
    await ada.get("data-request-password").fill("open sesame");
    await ada.get("data-request-confirm").click();
    await expect(ada.page.locator("[data-testid=account][data-name=Ben]")).toHaveCount(0);
    await expect(ada.get("account-search")).toBeFocused();
    await expect(ben.get("home")).toHaveCount(0);
  });

  await test.step("the audit log is filtered by day, and exported with its filters", async () => {
    await ada.get("admin-audit").click();
    await expect(ada.get("audit-entry").first()).toContainText("deleted an account");
    await expectAccessible(ada.page);
    await ada.get("audit-filter").selectOption("server");
    await ada.get("audit-since").fill("2020-01-01");
    const { content } = await download("audit-export-csv");
    expect(content).toContain("retentionDays");
    expect(content).not.toContain("account.deleted");
    await ada.get("audit-until").fill("2020-01-01");
    await expect(ada.get("audit-entry")).toHaveCount(0);
  });
});
