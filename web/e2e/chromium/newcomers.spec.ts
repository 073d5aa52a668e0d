import { rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expectAccessible } from "../src/accessible.ts";
import { expect, test } from "../src/fixtures.ts";
import { ask } from "../src/house.ts";
import { serverMenu } from "../src/server-menu.ts";
import { makeAccount, ownerLink } from "../src/signing-in.ts";

const viewport = { width: 1280, height: 800 };

// The owner's setup proposes the rate only on a server that keeps its data.
const data = join(tmpdir(), `hubbub-newcomers-${process.pid}`);
test.use({ serverOptions: { flags: [`--data=${data}`] } });
test.afterEach(() => rmSync(data, { recursive: true, force: true }));

test("newcomers are slowed down, paused, and held for approval", async ({ person, server }) => {
  const [ada, ben, cy] = [
    await person("Ada", { viewport }),
    await person("Ben", { viewport }),
    await person("Cy", { viewport }),
  ];
  await ada.page.goto(await ownerLink(server));
  await makeAccount(ada);
  await expect(ada.get("limit-newcomers")).toBeChecked();
  await ada.get("save-server").click();
  await expect(ada.get("home")).toBeVisible();
  const [{ room }, { secret }] = (await ask(ada.page, [
    ["make_room", { name: "tea", textOnly: true }],
    ["make_link", { kind: "invite", rooms: ["tea"] }],
  ])) as [{ room: { conversation: string } }, { secret: string }];
  await ben.page.goto(`${server.url}/join#${secret}`);
  await makeAccount(ben);
  await expect(ben.get("chat-input")).toBeVisible();

  await test.step("a message over the rate returns to the composer, with the reason", async () => {
    const mentions = Array.from({ length: 50 }, (_, i) => `user-${i}`);
    await ask(ben.page, [["post", { conversation: room.conversation, text: "Look", mentions }]]);
    await ben.get("chat-input").fill("Hello");
    await ben.get("chat-input").press("Enter");
    await expect(ben.get("toast")).toContainText("new members can’t send this fast");
    await expect(ben.get("chat-input")).toHaveValue("Hello");
  });

  await test.step("a pause stops a new member, and holds a sign-up through a link", async () => {
    await serverMenu(ada, "pause-newcomers");
    await expect(ben.get("cannot-write")).toContainText("Moderators have paused");
    await cy.page.goto(`${server.url}/join#${secret}`);
    await makeAccount(cy);
    await expect(cy.get("join-page")).toContainText("Waiting for approval");
    await expect(ada.get("waiting-accounts")).toContainText("1");
    await expect(ada.page).toHaveTitle(/^\(1\)/);
    await expectAccessible(ada.page);
  });

  await test.step("the owner approves the account, and ends the pause", async () => {
    await ada.get("waiting-accounts").click();
    await expect(ada.get("waiting-person")).toContainText("Invite ");
    await ada.get("select-all-waiting").click();
    await expect(ada.get("select-waiting")).toBeChecked();
    await expect(ada.get("selected-count")).toHaveText("1 selected");
    await ada.get("approve").click();
    await expect(ada.get("selected-count"), "an approved account is not banned with the rest").toHaveCount(0);
    await expect(ada.get("waiting")).toHaveCount(0);
    await ada.page.keyboard.press("Escape");
    await expect(ada.get("waiting-accounts")).toHaveCount(0);
    await ada.get("resume-newcomers").click();
    await expect(ada.get("newcomers-paused")).toHaveCount(0);
    await expect(ben.get("chat-input")).toHaveValue("Hello");
  });
});
