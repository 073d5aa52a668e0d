import { rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach } from "vitest";
import { serverMenu } from "../src/server-menu.ts";
import { describe, expect, test } from "./dom/fixtures.ts";
import { ownerSecret, PASSWORD } from "./dom/house.ts";
import type { Person } from "./dom/person.ts";

async function finishSetup(person: Person): Promise<void> {
  await expect(person.get("join-page")).toHaveAttribute("data-kind", "owner");
  await person.get("new-name").fill(person.name);
  await person.get("new-password").fill(PASSWORD);
  await person.get("make-account").click();
  await person.get("server-name-field").fill("The Tea House");
  await person.get("registration-invite").check();
  await person.get("save-server").click();
  await expect(person.get("join-page")).toHaveCount(0);
  await expect(person.get("home")).toBeVisible();
}

test("spaces around a username are ignored, and an unused address is a temporary room", async ({ person, server }) => {
  const ada = person("Ada");
  await ada.page.goto(`/join#${await ownerSecret(server)}`);
  await ada.get("new-login").fill("ada ");
  await finishSetup(ada);
  await ada.page.goto("/r/lunch");
  await expect(ada.page.getByText("This is a temporary room.")).toBeVisible();
});

const data = join(tmpdir(), `hubbub-setup-${process.pid}`);
afterEach(() => rmSync(data, { recursive: true, force: true }));

for (const [title, flags, roomCreation] of [
  ["the owner's setup chooses stricter rules than a new server has", [], "moderators"],
  ["the owner's setup leaves a rule that the operator has set", ["--room-creation=members"], "members"],
] as const) {
  describe(flags.join(" ") || "without flags", () => {
    test.override({ serverOptions: { flags: [`--data=${data}`, ...flags] } });

    test(title, async ({ person, server }) => {
      const home = async (): Promise<unknown> => (await fetch(`${server.url}/v1/home`)).json();
      expect(await home()).toMatchObject({ roomCreation: "members", transcription: "all" });
      const ada = person("Ada");
      await ada.page.goto(`/join#${await ownerSecret(server)}`);
      await finishSetup(ada);
      expect(await home()).toMatchObject({ roomCreation, transcription: "members" });
      await serverMenu(ada, "people");
      await ada.get("house-server").click();
      const setting = expect(ada.get("room-creation"));
      await (flags.length === 0 ? setting : setting.not).toBeEnabled();
    });
  });
}
