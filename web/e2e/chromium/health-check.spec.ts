import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expectAccessible } from "../src/accessible.ts";
import { expect, test } from "../src/fixtures.ts";
import { House } from "../src/house.ts";
import { serverMenu } from "../src/server-menu.ts";

const data = join(tmpdir(), `hubbub-health-${process.pid}`);
test.use({ serverOptions: { flags: [`--data=${data}`] } });
test.afterAll(() => rmSync(data, { recursive: true, force: true }));

test("the owner runs the health check and sees what to do", async ({ person, server }) => {
  const ada = await person("Ada", { viewport: { width: 1440, height: 900 } });
  await new House(server).settle(ada);
  mkdirSync(join(data, "files", "st"));
  writeFileSync(join(data, "files", "st", "stray.1"), "");
  await serverMenu(ada, "admin");
  await ada.get("admin-health").click();
  await ada.get("health-run").click();
  await expect(ada.get("health-check")).toHaveCount(7);
  await expect(ada.get("health-verdict")).toHaveAttribute("data-state", /warning|error/);
  const check = (name: string) => ada.page.locator(`[data-testid=health-check][data-name=${name}]`);
  await expect(check("database")).toHaveAttribute("data-state", "ok");
  await expect(check("backups")).toContainText("No backups are scheduled");
  await check("uploads").getByText("Details").click();
  await expect(check("uploads").getByText("stray.1")).toBeVisible();
  await expectAccessible(ada.page);
});
