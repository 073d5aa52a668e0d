import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { Client } from "../src/client.js";
import type { ClientOptions } from "../src/core/options.js";
import { sleep } from "../src/core/sleep.js";
import { fakeBrowser, FakePeerConnection, FakeTrack, type FakeBrowser } from "./fakes/browser.js";
import { FakeServer, settle } from "./fakes/server.js";

const closed = { status: "rejected", reason: { reason: "closed" } };
const tokenAfter = (delay: number, token: string) => () => sleep(delay).then(() => token);
const newClient = (options: ClientOptions = {}) => new Client({ url: "https://voice.example", ...options });
const sent = () => server.connections.flatMap(({ requests }) => requests.map(({ method }) => method));

let server: FakeServer;
let browser: FakeBrowser;

beforeEach(() => {
  vi.useFakeTimers();
  browser = fakeBrowser();
  server = new FakeServer();
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

describe("close", () => {
  it("ends a join after any number of its steps, and the client can join again", async () => {
    for (let steps = 0; steps < 120; steps++) {
      const client = newClient({ token: () => Promise.resolve("token") });
      const track = (browser.devices.next = new FakeTrack());
      const joins = Promise.allSettled([client.join("lounge", { microphone: true }), client.join("queued")]);
      for (let i = 0; i < steps; i++) await Promise.resolve();
      void client.close();
      const before = sent().length;
      await vi.advanceTimersByTimeAsync(1_000);
      const isCaptured = browser.devices.next !== track && track.readyState === "live";
      const state = [client.state, client.room, isCaptured, FakePeerConnection.open, sent().slice(before)];
      expect(state, `after ${steps} steps`).toEqual(["closed", undefined, false, [], []]);
      for (const result of await joins) if (result.status === "rejected") expect(result).toMatchObject(closed);
      await client.join("lounge");
      await client.close();
    }
  });

  it("does not wait for a token or a permission prompt, and releases the microphone when it arrives", async () => {
    const track = new FakeTrack();
    const getUserMedia = browser.devices.getUserMedia.bind(browser.devices);
    browser.devices.next = track;
    browser.devices.getUserMedia = (wanted) => sleep(5_000).then(() => getUserMedia(wanted));
    const client = newClient({ token: tokenAfter(300, "token") });
    const joined = Promise.allSettled([client.join("lounge", { microphone: true })]);
    await settle();
    await client.close();
    expect(await joined).toMatchObject([closed]);
    await vi.advanceTimersByTimeAsync(5_000);
    expect([track.readyState, server.connections]).toEqual(["ended", []]);
  });

  it("lets a later connect succeed, as in React's StrictMode", async () => {
    const client = newClient({ token: tokenAfter(300, "token") });
    const first = Promise.allSettled([client.connect()]);
    void client.close();
    const second = client.connect();
    await vi.advanceTimersByTimeAsync(300);
    expect([await first, await second]).toMatchObject([[closed], { id: "u-ann" }]);
    expect([client.state, server.connections.length]).toEqual(["connected", 1]);
  });

  it("keeps a rate-limited request out of the next session", async () => {
    const client = newClient();
    await client.connect();
    server.answers["whisper"] = () => ({ error: { code: 429, message: "wait", data: { reason: "rate_limited" } } });
    const whispered = Promise.allSettled([client.whisper("u-bob", "psst")]);
    await settle();
    await client.close();
    await client.connect();
    await vi.advanceTimersByTimeAsync(2_000);
    expect([await whispered, server.connection.count("whisper")]).toMatchObject([[closed], 0]);
  });
});

it("keeps a rate-limited message out of the next room", async () => {
  const client = newClient();
  const room = await client.join("lounge");
  server.answers["chat"] = () => ({ error: { code: 429, message: "wait", data: { reason: "rate_limited" } } });
  const posted = Promise.allSettled([room.chat("for the lounge")]);
  await settle();
  await client.join("attic");
  await vi.advanceTimersByTimeAsync(2_000);
  expect([await posted, server.connection.count("chat")]).toMatchObject([[closed], 1]);
});

it("leaves a room whose join is cancelled, before it joins the next", async () => {
  const [client, cancel] = [newClient(), new AbortController()];
  server.answers["join"] = (request) =>
    request.params["room"] === "slow" ? "pending" : { result: server.joined(request) };
  const joins = Promise.allSettled([client.join("slow", { signal: cancel.signal }), client.join("lounge")]);
  await settle();
  cancel.abort();
  expect(await joins).toMatchObject([closed, { value: { name: "lounge" } }]);
  expect(sent().filter((method) => method === "join" || method === "leave")).toEqual(["join", "leave", "join"]);
});

it.each<[string, (client: Client, setNext: (token: string) => void) => Promise<unknown>]>([
  ["the option", (client) => client.join("b", { token: tokenAfter(400, "b") })],
  ["setToken", (client) => (client.setToken("b"), client.join("b"))],
  ["setToken with a slow function", (client) => (client.setToken(tokenAfter(400, "b")), client.join("b"))],
  ["the client's token function", (client, setNext) => (setNext("b"), client.join("b"))],
])("switches rooms with a token for each, from %s", async (_, switchRooms) => {
  // Each token is the name of its room.
  let [granted, inside, next] = ["a", "", "a"];
  const forbidden = { error: { code: 403, message: "not for this room" } };
  const { grants } = server.welcome(false);
  server.answers["connect"] = () => ({ result: { ...server.welcome(false), grants: { ...grants, room: granted } } });
  server.answers["leave"] = () => ((inside = ""), { result: {} });
  server.answers["renew"] = ({ params }) =>
    inside
      ? forbidden
      : { result: { resume: "r", grants: { ...grants, room: (granted = params["token"] as string) } } };
  server.answers["join"] = (request) =>
    request.params["room"] === granted ? ((inside = granted), { result: server.joined(request) }) : forbidden;
  const client = newClient({ token: () => Promise.resolve(next) });
  await client.join("a");
  await Promise.all([switchRooms(client, (token) => (next = token)), vi.advanceTimersByTimeAsync(500)]);
  expect([inside, server.connections.length]).toEqual(["b", 1]);
});

it("acknowledges a whisper only when the application listens for it", async () => {
  const client = newClient();
  await client.connect();
  server.connection.notify("whisper", { id: "w1", from: { id: "u-bob", name: "Bob" }, text: "psst", time: 1 });
  await settle();
  expect(server.connection.count("ack")).toBe(0);
  const texts: string[] = [];
  client.on("whisper", ({ text }) => texts.push(text));
  await settle();
  expect([texts, server.connection.count("ack")]).toEqual([["psst"], 1]);
});
