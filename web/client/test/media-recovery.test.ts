import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { fakeBrowser, FakePeerConnection, type FakeBrowser } from "./fakes/browser.js";
import { enter } from "./fakes/client.js";
import { FakeServer, participant, settle } from "./fakes/server.js";

let server: FakeServer;
let browser: FakeBrowser;

beforeEach(() => {
  vi.useFakeTimers();
  browser = fakeBrowser();
  server = new FakeServer();
  const people = [participant("p-bob", { user: "u-bob", csrc: 22 }), participant("p-eve", { user: "u-eve", csrc: 33 })];
  server.room = { ...server.room, participants: [server.self, ...people] };
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

describe("media recovery", () => {
  it("restarts ICE when it stays disconnected", async () => {
    const { room } = await enter();
    const connection = FakePeerConnection.last;
    connection.become("disconnected");
    expect(room.mediaState).toBe("disconnected");
    await vi.advanceTimersByTimeAsync(500);
    expect([connection.restarts, server.connection.last("negotiate")?.params["offer"], connection.answers]).toEqual([
      1,
      "restart",
      2,
    ]);
    connection.become("connected");
    expect(room.mediaState).toBe("connected");
    await vi.advanceTimersByTimeAsync(30_000);
    expect([connection.restarts, FakePeerConnection.made.length]).toEqual([1, 1]);
  });

  it("ignores a brief disconnection", async () => {
    await enter();
    FakePeerConnection.last.become("disconnected");
    await vi.advanceTimersByTimeAsync(300);
    FakePeerConnection.last.become("connected");
    await vi.advanceTimersByTimeAsync(5_000);
    expect(FakePeerConnection.last.restarts).toBe(0);
  });

  it("restarts ICE with the latest TURN credentials", async () => {
    const relay = (username: string) => ({ urls: "turns:voice.example:443?transport=tcp", username, credential: "c" });
    server.answers["connect"] = () => ({
      result: { ...server.welcome(true), iceServers: [relay(`u${server.welcomes}`)] },
    });
    await enter({ microphone: true });
    const connection = FakePeerConnection.last;
    expect(connection.configuration.iceServers).toEqual([relay("u1")]);
    server.connection.close(1006);
    await vi.advanceTimersByTimeAsync(1_000);
    connection.become("disconnected");
    await vi.advanceTimersByTimeAsync(1_000);
    expect([connection.restarts, connection.configuration.iceServers]).toEqual([1, [relay("u2")]]);
  });

  it("requests new TURN credentials after they expire", async () => {
    const relay = (ends: number) => ({
      urls: "turns:voice.example:443?transport=tcp",
      username: `${ends / 1_000}:YW5u`,
      credential: "c",
    });
    const [soon, later] = [Date.now() + 60_000, Date.now() + 1e8].map((time) => Math.round(time / 1_000) * 1_000) as [
      number,
      number,
    ];
    server.answers["connect"] = () => ({
      result: { ...server.welcome(false), serverTime: Date.now(), iceServers: [relay(soon)] },
    });
    server.answers["ice_servers"] = () => ({ result: { iceServers: [relay(later)] } });
    await enter({ microphone: true });
    const connection = FakePeerConnection.last;
    expect(connection.configuration.iceServers).toEqual([relay(soon)]);
    await vi.advanceTimersByTimeAsync(90_000);
    expect(server.connection.count("ice_servers")).toBe(0); // the TURN allocation stays open
    connection.become("disconnected");
    await vi.advanceTimersByTimeAsync(1_000);
    expect([connection.restarts, connection.configuration.iceServers]).toEqual([1, [relay(later)]]);
  });

  it("restarts ICE immediately on a network change", async () => {
    await enter();
    browser.window.dispatchEvent(new Event("online"));
    await settle();
    expect(FakePeerConnection.last.restarts).toBe(1);
  });

  it("creates a new connection when the ICE restart fails", async () => {
    const { room } = await enter();
    FakePeerConnection.last.become("disconnected");
    await vi.advanceTimersByTimeAsync(7_000);
    expect(FakePeerConnection.made).toHaveLength(2);
    expect(server.connection.last("join")?.params["offer"]).toBe("offer");
    FakePeerConnection.last.become("connected");
    expect([room.mediaState, FakePeerConnection.open.length]).toEqual(["connected", 1]);
  });

  it("creates a new connection when the server does not know the old one", async () => {
    await enter();
    server.answers["negotiate"] = () => ({ error: { code: 409, message: "not here", data: { reason: "conflict" } } });
    FakePeerConnection.last.become("disconnected");
    await vi.advanceTimersByTimeAsync(600);
    expect(FakePeerConnection.made).toHaveLength(2);
  });

  it("waits for signaling to reconnect before recovering", async () => {
    await enter();
    const connection = FakePeerConnection.last;
    server.reachable = false;
    server.connection.close(1006);
    connection.become("disconnected");
    await vi.advanceTimersByTimeAsync(2_000);
    server.reachable = true;
    // The backoff is random, so advance the fake clock until the attempt.
    for (let waited = 0; server.connection.count("negotiate") === 0 && waited < 30_000; waited += 100) {
      await vi.advanceTimersByTimeAsync(100);
    }
    expect(server.connection.count("negotiate")).toBe(1);
    expect(server.connection.last("join")?.params).not.toHaveProperty("offer");
    connection.become("connected");
    await vi.advanceTimersByTimeAsync(10_000);
    expect([connection.restarts, FakePeerConnection.made.length]).toEqual([2, 1]);
  });

  it("reports blocked media and keeps retrying", async () => {
    const { room } = await enter({}, { connected: false });
    expect(room.mediaState).toBe("connecting");
    const emitted: unknown[] = [];
    room.on("media", (state, problem) => emitted.push([state, problem]));
    await vi.advanceTimersByTimeAsync(10_000);
    expect(emitted).toEqual([["failed", "blocked"]]);
    await vi.advanceTimersByTimeAsync(2_000);
    expect([FakePeerConnection.made.length, FakePeerConnection.open.length]).toEqual([2, 1]);
    await vi.advanceTimersByTimeAsync(10_000);
    expect(emitted).toEqual([
      ["failed", "blocked"],
      ["connecting", undefined],
      ["failed", "blocked"],
    ]);
    await vi.advanceTimersByTimeAsync(5_000);
    expect(FakePeerConnection.made).toHaveLength(3);
    FakePeerConnection.last.become("connected");
    expect(room.mediaState).toBe("connected");
  });

  it("reports an invalid SDP answer", async () => {
    FakePeerConnection.refuseAnswers = true;
    const { room } = await enter();
    await settle();
    expect([room.mediaState, room.mediaProblem]).toEqual(["failed", "rejected"]);
    await room.leave();
    expect(FakePeerConnection.open).toEqual([]);
  });
});
