import { expect, test } from "../src/fixtures.ts";
import { expectToHear } from "../src/hearing.ts";
import { ask, House } from "../src/house.ts";

test.use({ serverOptions: { flags: ["--limits=off"] } });

/** Starts a voice agent that sends back every frame, in a room or else in any call. */
function echo({ token, room }: { token: string; room?: string }): void {
  const socket = new WebSocket(`${location.origin.replace("http", "ws")}/v1/signal`);
  const send = (method: string, params: object) => socket.send(JSON.stringify({ jsonrpc: "2.0", method, params }));
  socket.binaryType = "arraybuffer";
  socket.onopen = () => {
    send("connect", { token });
    send("open_audio", { rate: 24_000 });
    if (room) send("join", { room });
  };
  socket.onmessage = ({ data }: MessageEvent<string | ArrayBuffer>) => {
    if (typeof data !== "string") return socket.send(data);
    const { method, params } = JSON.parse(data) as {
      method?: string;
      params: { call: { id: string; room: string; state: string } };
    };
    if (method !== "call" || params.call.state !== "ringing") return;
    send("answer", { call: params.call.id, accept: true });
    send("join", { room: params.call.room });
  };
}

test("a voice agent is marked as listening, hears a browser and is heard by it", async ({ person, server }) => {
  const ada = await person("Ada");
  await new House(server).settle(ada);
  const [{ token }] = (await ask(ada.page, [
    ["make_bot", { name: "Echo" }],
    ["make_room", { name: "tea" }],
  ])) as [{ token: string }];
  await ada.page.goto(`${server.url}/r/tea`);
  await ada.get("join-voice").click();
  await ada.expectConnected();
  const program = await person("Program");
  await program.page.goto(server.url);
  await program.page.evaluate(echo, { token, room: "tea" });
  await expect(ada.get("agent-mark").first()).toHaveAttribute("data-text", "listening bot");
  await expectToHear(ada, [ada.tone]);
  await ada.openMenu({ name: "Echo" });
  await expect(ada.get("person-whisper")).toBeVisible();
  await expect(ada.get("person-aside")).toHaveCount(0);
});

test("a voice agent answers a call", async ({ person, server }) => {
  const ada = await person("Ada", { viewport: { width: 1280, height: 800 } });
  await new House(server).settle(ada);
  const [{ token, bot }] = (await ask(ada.page, [["make_bot", { name: "Echo" }]])) as [
    { token: string; bot: { id: string } },
  ];
  const program = await person("Program");
  await program.page.goto(server.url);
  await program.page.evaluate(echo, { token });
  await ask(ada.page, [["whisper", { to: bot.id, text: "Hello" }]]);
  await ada.page.getByRole("navigation").getByText("Echo").first().click();
  await ada.get("conversation-call").click();
  await ada.get("confirm").click();
  await expect(ada.get("encryption")).toHaveAttribute("data-state", "off");
  await expectToHear(ada, [ada.tone]);
  // A second connection would miss the start of a greeting.
  expect(await ada.page.evaluate(() => window.instrument.connections.length)).toBe(1);
});
