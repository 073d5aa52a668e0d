import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { Client } from "../src/client.js";
import type { Ring } from "../src/core/protocol.js";
import { fakeBrowser } from "./fakes/browser.js";
import { FakeServer, settle } from "./fakes/server.js";

let server: FakeServer;
let client: Client;

beforeEach(async () => {
  vi.useFakeTimers();
  fakeBrowser();
  server = new FakeServer();
  client = new Client({ url: "https://voice.example", name: "Ann" });
  await client.connect();
});

afterEach(async () => {
  await client.close();
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

const [ann, bob, cem] = ["Ann", "Bob", "Cem"].map((name) => ({ id: `u-${name.toLowerCase()}`, name }));
const toCem: Ring = {
  id: "ring-1",
  from: ann!,
  to: cem!,
  room: "call:c1",
  people: [ann!, bob!],
  participants: 2,
  state: "ringing",
  expiresAt: 30_000,
};
const proposal: Ring = { ...toCem, id: "ring-0", to: bob!, adds: cem! };
const notify = (ring: Ring, state: Ring["state"]) => server.connection.notify("ring", { ring: { ...ring, state } });

describe("rings", () => {
  it("start and stop once, in whatever order the updates arrive", async () => {
    const emitted: string[] = [];
    client.rings.on("ring", ({ state }) => emitted.push(state));
    notify(toCem, "ringing");
    notify(toCem, "ringing");
    expect(client.rings.ringing).toEqual([toCem]);
    notify(toCem, "declined");
    server.answers["ring"] = () => ({ result: { ring: toCem } });
    expect((await client.rings.send("u-cem")).state).toBe("declined");
    expect([client.rings.ringing, emitted]).toEqual([[], ["ringing", "declined"]]);
  });

  it("count as missed if a new connection does not list them", async () => {
    notify(toCem, "ringing");
    server.connection.close(1006);
    await vi.advanceTimersByTimeAsync(2_000);
    expect([client.state, client.rings.ringing]).toEqual(["connected", []]);
  });

  it("reach the third person only after the other party has approved", async () => {
    server.answers["ring"] = () => ({ result: { ring: server.connection.count("ring") === 1 ? proposal : toCem } });
    const sent = client.rings.send("u-cem");
    await settle();
    expect(server.connection.count("ring")).toBe(1);
    notify(proposal, "accepted");
    expect(await sent).toEqual(toCem);
  });

  const limited = (retryAfter: number) => ({
    error: { code: 429, message: "too fast", data: { reason: "rate_limited", retryAfter } },
  });

  it("report the limit on rings at once, and are not sent later", async () => {
    server.answers["ring"] = () => limited(28_000);
    await expect(client.rings.send("u-cem")).rejects.toMatchObject({ code: 429 });
    await vi.advanceTimersByTimeAsync(30_000);
    expect(server.connection.count("ring")).toBe(1);
  });

  it("do not follow the sender into another room after a short wait", async () => {
    await client.join("tea", { slots: 0 });
    server.answers["ring"] = () => limited(1_000);
    const failure = client.rings.send("u-cem").catch((error: unknown) => error);
    await settle();
    await client.join("secret", { slots: 0 });
    await vi.advanceTimersByTimeAsync(2_000);
    expect(await failure).toMatchObject({ reason: "closed" });
    expect(server.connection.count("ring")).toBe(1);
  });

  it.each(["declined", "missed", "cancelled"] as const)("fail if the proposal is %s", async (state) => {
    server.answers["ring"] = () => ({ result: { ring: proposal } });
    const sent = client.rings.send("u-cem");
    await settle();
    notify(proposal, state);
    await expect(sent).rejects.toMatchObject({ code: 403, data: { proposal: state } });
    expect(server.connection.count("ring")).toBe(1);
  });
});

describe("the calls of group chats", () => {
  const call = (conversation: string, ...people: (typeof ann)[]) => ({
    conversation,
    room: `call:chat:${conversation}`,
    people,
  });

  it("are not requested until they are watched", () => {
    expect(server.connection.count("group_calls")).toBe(0);
  });

  it("prefer a notification to the result that it has overtaken", async () => {
    server.answers["group_calls"] = () => {
      server.connection.notify("group_call", { call: call("1") });
      return { result: { calls: [call("1", bob), call("2", cem)] } };
    };
    client.groupCalls.watch();
    await settle();
    expect([...client.groupCalls.running.keys()]).toEqual(["2"]);
  });

  it("end without a notification, as after a node's failure", async () => {
    server.answers["group_calls"] = () => ({ result: { calls: [] } });
    client.groupCalls.watch();
    await settle();
    server.connection.notify("group_call", { call: call("1", bob) });
    expect(client.groupCalls.running.size).toBe(1);
    await vi.advanceTimersByTimeAsync(31_000);
    expect(client.groupCalls.running.size).toBe(0);
  });
});
