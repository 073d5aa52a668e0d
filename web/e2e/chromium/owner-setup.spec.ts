import { rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "../src/fixtures.ts";
import { serverMenu } from "../src/server-menu.ts";
import { becomeOwner } from "../src/signing-in.ts";

const data = join(tmpdir(), `hubbub-setup-${process.pid}`);
test.afterEach(() => rmSync(data, { recursive: true, force: true }));

for (const [title, flags, roomCreation] of [
  ["the owner's setup chooses stricter rules than a new server has", [], "moderators"],
  ["the owner's setup leaves a rule that the operator has set", ["--room-creation=members"], "members"],
] as const) {
  test.describe(() => {
    test.use({ serverOptions: { flags: [`--data=${data}`, ...flags] } });

    test(title, async ({ person, server }) => {
      const home = async (): Promise<unknown> => (await fetch(`${server.url}/v1/home`)).json();
      expect(await home()).toMatchObject({ roomCreation: "members", transcription: "all" });
      const ada = await person("Ada");
      await becomeOwner(ada, server);
      expect(await home()).toMatchObject({ roomCreation, transcription: "members" });
      await serverMenu(ada, "people");
      await ada.get("house-server").click();
      await expect(ada.get("room-creation")).toBeEnabled({ enabled: flags.length === 0 });
    });
  });
}
