import { expectAccessible } from "../src/accessible.ts";
import { expect, test } from "../src/fixtures.ts";
import { ask, House } from "../src/house.ts";
import { serverMenu } from "../src/server-menu.ts";

test.use({ serverOptions: { flags: ["--limits=off"] } });

/** Starts a bot that always rolls seven. Resolves when it accepts commands. */
async function rollSevens(token: string): Promise<void> {
  const socket = new WebSocket(`${location.origin.replace("http", "ws")}/v1/signal`, "hubbub.v1");
  const send = (id: number, method: string, params: object) =>
    socket.send(JSON.stringify({ jsonrpc: "2.0", id, method, params }));
  await new Promise((resolve) => (socket.onopen = resolve));
  send(1, "connect", { token });
  send(2, "set_commands", { commands: { roll: "Rolls dice" } });
  await new Promise<void>((resolve) => {
    socket.onmessage = ({ data }) => {
      const { id, method, params } = JSON.parse(data as string) as {
        id?: number;
        method?: string;
        params: Record<string, unknown>;
      };
      if (id === 2) resolve();
      if (method !== "command") return;
      const text = params["pressed"] ? "And a 7 again" : `A 7 with ${params["text"] as string} [Again](/roll)`;
      send(3, "post", { conversation: params["conversation"], text });
    };
  });
}

test("a bot created in the web app responds to a command and a button, and goes offline without its token", async ({
  person,
  server,
}) => {
  const ada = await person("Ada", { viewport: { width: 1280, height: 800 } });
  await new House(server).settle(ada);
  await ada.get("first-room").click();
  await ada.get("new-room-name").fill("kitchen");
  await ada.get("make-room").click();

  await serverMenu(ada, "people");
  await ada.get("house-bots").click();
  await ada.get("bot-name").fill("Dice");
  await ada.get("make-bot").click();
  const token = await ada.get("made-link").getByRole("textbox").inputValue();
  await expectAccessible(ada.page);
  const program = await person("Program");
  await program.page.goto(server.url);
  await program.page.evaluate(rollSevens, token);
  await expect(ada.page.locator("[data-testid=bot][data-name=Dice]")).toHaveAttribute("data-online", "true");
  await ada.page.keyboard.press("Escape");

  const field = ada.get("chat-input");
  await field.pressSequentially("/ro");
  await expect(ada.get("whisper-suggestion")).toContainText("Rolls dice");
  await field.press("Enter");
  await expect(field).toHaveValue("/roll ");
  await field.pressSequentially("2d6");
  await field.press("Enter");
  const answer = ada.page.getByRole("article").filter({ hasText: "A 7 with 2d6" });
  await expect(answer.getByTestId("bot-mark")).toBeVisible();
  await answer.getByTestId("bot-button").click();
  await expect(answer.getByTestId("bot-button")).toHaveAttribute("data-state", "sent");
  await expect(ada.get("chat-message").filter({ hasText: "And a 7 again" })).toBeVisible();

  await serverMenu(ada, "people");
  await ada.get("house-bots").click();
  await ada.get("bot-options").click();
  await ada.get("bot-revoke").click();
  await ada.get("confirm").click();
  await expect(ada.get("bot-revoke")).toHaveCount(0);
  await ada.page.keyboard.press("Escape");
  await answer.getByTestId("bot-button").click();
  await expect(ada.get("toast")).toContainText("Dice (bot) is offline");
});

/** Connects a bot that writes to a user. It answers a call without encryption when `answerCall` is dispatched. */
async function awaitCalls({ token, user }: { token: string; user: string }): Promise<void> {
  const socket = new WebSocket(`${location.origin.replace("http", "ws")}/v1/signal`, "hubbub.v1");
  const send = (method: string, params: object) =>
    socket.send(JSON.stringify({ jsonrpc: "2.0", id: method, method, params }));
  await new Promise((resolve) => (socket.onopen = resolve));
  send("connect", { token });
  send("whisper", { to: user, text: "Call me" });
  socket.onmessage = ({ data }) => {
    const { params } = JSON.parse(data as string) as { params?: { call?: { id: string; room: string } } };
    const call = params?.call;
    if (!call) return;
    socket.onmessage = null;
    addEventListener("answerCall", () => {
      send("answer", { call: call.id, accept: true });
      send("join", { room: call.room });
    });
  };
}

test("a call with a bot shows as not encrypted before it starts", async ({ person, server }) => {
  const ada = await person("Ada", { viewport: { width: 1280, height: 800 } });
  await new House(server).settle(ada);
  const [made] = (await ask(ada.page, [["make_bot", { name: "Agent" }]])) as [
    { token: string; bot: { maker: string } },
  ];
  const program = await person("Program");
  await program.page.goto(server.url);
  await program.page.evaluate(awaitCalls, { token: made.token, user: made.bot.maker });
  await ada.page.getByRole("navigation").getByText("Agent").first().click();

  await expect(ada.get("conversation-call-video")).toHaveCount(0);
  await ada.get("conversation-call").click();
  await expect(ada.get("confirm-dialog")).toContainText("isn’t end-to-end encrypted");
  await ada.get("confirm").click();
  await expect(ada.get("outgoing-call")).toContainText("Ringing");
  await expect(ada.get("call-unencrypted")).toBeVisible();
  await expectAccessible(ada.page);
  await program.page.evaluate(() => dispatchEvent(new Event("answerCall")));
  await expect(ada.get("encryption")).toHaveAttribute("data-state", "off");
});
