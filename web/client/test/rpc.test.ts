import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { HubbubError } from "../src/core/errors.js";
import { RpcConnection, type Closed } from "../src/connection/rpc.js";
import { FakeServer, settle } from "./fakes/server.js";

let server: FakeServer;
let notifications: [string, unknown][];
let closed: Closed[];

function open(): RpcConnection {
  return new RpcConnection(new WebSocket("wss://h/v1/signal", "hubbub.v1"), {
    notification: (...notification) => notifications.push(notification),
    closed: (how) => closed.push(how),
  });
}

beforeEach(() => {
  vi.useFakeTimers();
  server = new FakeServer();
  notifications = [];
  closed = [];
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

describe("RpcConnection", () => {
  it("pipelines requests and accepts responses in any order", async () => {
    server.answers["ping"] = () => "pending";
    server.answers["rooms"] = () => ({ result: "fast" });
    const rpc = open();
    const slow = rpc.request("ping", {});
    const fast = rpc.request("rooms", { watch: true });
    await expect(fast).resolves.toBe("fast");
    expect(server.connection.requests).toEqual([
      { jsonrpc: "2.0", id: 1, method: "ping", params: {} },
      { jsonrpc: "2.0", id: 2, method: "rooms", params: { watch: true } },
    ]);
    server.connection.send({ id: 1, result: "slow" });
    await expect(slow).resolves.toBe("slow");
  });

  it("maps errors with their reason and data", async () => {
    server.answers["ping"] = () => ({
      error: { code: 429, message: "too fast", data: { reason: "rate_limited", retryAfter: 40 } },
    });
    const error = await open()
      .request("ping", {})
      .catch((e: HubbubError) => e);
    expect(error).toBeInstanceOf(HubbubError);
    expect(error).toMatchObject({ code: 429, reason: "rate_limited", message: "too fast", retryAfter: 40 });
  });

  it("maps standard JSON-RPC errors to the reason protocol", async () => {
    server.answers["ping"] = () => ({ error: { code: -32601, message: "no such method" } });
    await expect(open().request("ping", {})).rejects.toMatchObject({ code: -32601, reason: "protocol" });
  });

  it("sends a frame of 65,536 bytes, and refuses a larger one without sending it", async () => {
    server.answers["chat"] = () => ({ result: "sent" });
    const rpc = open();
    const spare = 65_536 - JSON.stringify({ jsonrpc: "2.0", id: 1, method: "chat", params: { text: "" } }).length;
    for (const text of ["x".repeat(spare + 1), "语".repeat(22_000)]) {
      rpc.notify("chat", { text: text.repeat(2) });
      const refusal = { code: 413, reason: "too_large", isConnectionLoss: false };
      await expect(rpc.request("chat", { text })).rejects.toMatchObject(refusal);
    }
    await expect(rpc.request("chat", { text: "x".repeat(spare) })).resolves.toBe("sent");
    expect([server.connection.requests.length, closed]).toEqual([1, []]);
  });

  it("times out without a response", async () => {
    server.answers["ping"] = () => "pending";
    const answer = open().request("ping", {}, 1_000);
    const checked = expect(answer).rejects.toMatchObject({ code: 0, reason: "timeout" });
    await vi.advanceTimersByTimeAsync(1_000);
    await checked;
    server.connection.send({ id: 1, result: "late" }); // a late response is ignored
  });

  it("rejects pending requests with the close code when the connection closes", async () => {
    server.answers["ping"] = () => "pending";
    const answer = open().request("ping", {});
    const checked = expect(answer).rejects.toMatchObject({ reason: "disconnected", data: { closeCode: 4003 } });
    await settle();
    server.connection.close(4003, "removed");
    await checked;
    expect(closed).toEqual([{ code: 4003, reason: "removed", opened: true }]);
  });

  it("reports an unreachable server", async () => {
    server.reachable = false;
    await expect(open().request("ping", {})).rejects.toMatchObject({ reason: "unreachable" });
  });

  it("closes immediately without waiting for the peer", async () => {
    const rpc = open();
    await settle();
    rpc.close(3000, "dead");
    expect(closed).toEqual([{ code: 3000, reason: "dead", opened: true }]);
    expect(server.connection.closedByClient).toEqual({ code: 3000, reason: "dead" });
    await expect(rpc.request("ping", {})).rejects.toMatchObject({ reason: "disconnected" });
    expect(vi.getTimerCount()).toBe(0);
  });

  it("forwards notifications and ignores malformed frames", async () => {
    open();
    await settle();
    for (const data of [
      "{",
      "null",
      "7",
      '{"id":99,"result":{}}',
      '{"id":null,"error":{"code":-32600,"message":""}}',
    ]) {
      server.connection.raw(data);
    }
    server.connection.notify("chat", { text: "hi" });
    expect(notifications).toEqual([["chat", { text: "hi" }]]);
  });
});

describe("a discarded connection", () => {
  it("closes after its handshake, without sending its requests", async () => {
    const rpc = open();
    const request = rpc.request("ping", {}).catch((error: HubbubError) => error.reason);
    rpc.discard(3000, "unused");
    await settle();
    expect([await request, closed.length, vi.getTimerCount()]).toEqual(["unreachable", 1, 0]);
    expect([server.connection.requests, server.connection.closedByClient?.reason]).toEqual([[], "unused"]);
  });

  it("interrupts a handshake that hangs", () => {
    const close = vi.fn();
    const rpc = new RpcConnection({ close } as unknown as WebSocket, { notification: vi.fn(), closed: vi.fn() });
    rpc.discard(3000, "unused");
    expect(close).not.toHaveBeenCalled();
    vi.advanceTimersByTime(2_000);
    expect(close).toHaveBeenCalledOnce();
  });
});
