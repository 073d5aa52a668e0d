import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { Watchdog } from "../src/media/watchdog.js";
import { fakeBrowser, FakePeerConnection } from "./fakes/browser.js";
import { enter, type JoinedClient } from "./fakes/client.js";
import { FakeServer, type Connection } from "./fakes/server.js";

/** A media path with libwebrtc's connectivity checks: every 2.5 s, and every 50 ms after that much silence. */
class Path {
  /** Whether the server's packets arrive. */
  works: () => boolean = () => true;
  /** A speaker gets a receiver report every second. */
  speaking = true;
  /** Whether another participant's audio arrives. */
  hearing = true;
  /** Firefox does not count its checks. */
  countsChecks = true;
  readonly #pair = { type: "candidate-pair", bytesReceived: 0, responsesReceived: 0, requestsSent: 0 };
  readonly #microphone = { type: "outbound-rtp", packetsSent: 0 };
  #now = 0;
  #heardAt = 0;

  constructor(connection: FakePeerConnection) {
    setInterval(() => this.#tick(), 50);
    const getStats = () =>
      Promise.resolve(
        new Map<string, object>([
          ["t", { type: "transport", selectedCandidatePairId: "p" }],
          ["p", this.countsChecks ? { ...this.#pair } : { bytesReceived: this.#pair.bytesReceived }],
          ["m", { ...this.#microphone }],
        ]),
      );
    Object.assign(connection.transceivers[0]!.sender, { getStats });
  }

  #tick(): void {
    const now = (this.#now += 50);
    if (this.speaking) this.#microphone.packetsSent++;
    if (this.hearing || (this.speaking && now % 1_000 === 0)) this.#receive("bytesReceived");
    if (now % 2_500 !== 0 && now - this.#heardAt < 2_500) return;
    this.#pair.requestsSent++;
    this.#receive("responsesReceived");
  }

  #receive(counter: "bytesReceived" | "responsesReceived"): void {
    if (!this.works()) return;
    this.#pair[counter]++;
    this.#heardAt = this.#now;
  }
}

const ROLES = [
  ["in a conversation", {}],
  ["for a lone speaker", { hearing: false }],
  ["for a muted listener", { speaking: false }],
  ["in a silent room", { speaking: false, hearing: false }],
  ["without counted checks", { countsChecks: false }],
] as const;

let server: FakeServer;
let joined: JoinedClient;
let connection: FakePeerConnection;
let path: Path;

const pass = (milliseconds: number) => vi.advanceTimersByTimeAsync(milliseconds);
const disturbances = () => [connection.restarts, FakePeerConnection.made.length - 1, joined.states.length];

async function start(role: object = {}): Promise<void> {
  joined = await enter();
  connection = FakePeerConnection.last;
  path = Object.assign(new Path(connection), role);
  await pass(10_000);
}

/** Drops the requests of the current WebSocket, without any event. */
function killSocket(): Connection {
  const dead = server.connection;
  dead.receive = () => undefined;
  return dead;
}

/** Holds all requests until the returned function is called. */
function stall(): () => void {
  const held: (() => void)[] = [];
  const answer = server.answer.bind(server);
  server.answer = (request, to) => {
    held.push(() => to.send({ id: request.id, ...(answer(request, to) as object) }));
    return "pending";
  };
  return () => {
    server.answer = answer;
    for (const send of held) send();
  };
}

beforeEach(() => {
  vi.useFakeTimers();
  fakeBrowser();
  server = new FakeServer();
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

describe("a dead media path", () => {
  it.each(ROLES)("gets one ICE restart within 3.5 s %s", async (_, role) => {
    await start(role);
    path.works = () => false;
    await pass(3_500);
    expect([connection.restarts, server.connections.length]).toEqual([1, 1]);
    await pass(10_000);
    expect(connection.restarts).toBe(1);
  });

  it.each(ROLES)("is replaced together with a dead WebSocket within 3.5 s %s", async (_, role) => {
    await start(role);
    path.works = () => false;
    const dead = killSocket();
    await pass(3_500);
    expect(dead.closedByClient?.reason).toBe("network changed");
    expect(server.connection.last("connect")?.params["resume"]).toBe("resume-1");
    expect(server.connection.last("join")?.params).not.toHaveProperty("offer");
    expect([server.connection.count("negotiate"), server.connections.length, joined.client.state]).toEqual([
      1,
      2,
      "connected",
    ]);
  });

  it.each([
    ["`disconnected`", () => connection.become("disconnected")],
    ["`failed`", () => connection.become("failed")],
    ["another network", () => window.dispatchEvent(new Event("online"))],
  ])("is replaced together with a dead WebSocket within 1 s when the browser reports %s", async (_, report) => {
    await start();
    const dead = killSocket();
    report();
    await pass(1_000);
    expect(dead.closedByClient?.reason).toBe("network changed");
    const offers = server.connection.requests.filter(({ params }) => "offer" in params);
    expect([offers.length, server.connections.length]).toEqual([1, 2]);
  });

  it("gets a new connection if the server closes DTLS while the browser reports `connected`", async () => {
    await start();
    connection.closeTransport();
    await pass(1_900);
    expect(FakePeerConnection.last).toBe(connection);
    await pass(200);
    expect(joined.room.mediaState).not.toBe("connected");
    FakePeerConnection.last.become("connected");
    await pass(100);
    expect([connection.connectionState, connection.restarts, joined.room.mediaState]).toEqual([
      "closed",
      0,
      "connected",
    ]);
  });

  it("opens one second WebSocket when both silence and the browser report it", async () => {
    await start();
    path.works = () => false;
    stall();
    await pass(2_500);
    connection.become("failed");
    await pass(1_000);
    expect(server.connections).toHaveLength(2);
  });

  it("is replaced as soon as the next network is up", async () => {
    await start();
    path.works = () => false;
    killSocket();
    server.reachable = false;
    await pass(3_000);
    server.reachable = true;
    await pass(1_200);
    expect(server.connection.count("negotiate")).toBe(1);
  });

  it("keeps the WebSocket if the server does not resume the session on another", async () => {
    await start();
    path.works = () => false;
    const dead = killSocket();
    server.resumable = false;
    await pass(4_000);
    expect([dead.closedByClient, server.connections.length]).toEqual([undefined, 2]);
    expect(server.connection.closedByClient).toBeDefined();
  });

  it("leaves no connection behind when the client closes meanwhile", async () => {
    await start();
    path.works = () => false;
    stall();
    await pass(3_000);
    await joined.client.close();
    await pass(20_000);
    expect(server.connections.map(({ closedByClient }) => closedByClient !== undefined)).toEqual([true, true]);
  });
});

describe("a working connection", () => {
  it.each(ROLES)("costs no request %s", async (_, role) => {
    await start(role);
    const before = server.connection.requests.length;
    await pass(60_000);
    expect(server.connection.requests.length - before).toBe(15); // the heartbeat
  });

  it.each(ROLES)("is undisturbed by an outage or a stalled server %s", async (_, role) => {
    await start(role);
    const before = disturbances();
    path.works = () => false;
    const resume = stall();
    await pass(4_000);
    resume();
    path.works = () => true;
    await pass(20_000);
    expect(disturbances()).toEqual(before);
    expect(server.connections.map(({ closedByClient }) => closedByClient?.reason)).toEqual([undefined, "false alarm"]);
  });

  it.each(ROLES)("is undisturbed by losing a third of the packets %s", async (_, role) => {
    await start(role);
    const before = disturbances();
    let count = 0;
    path.works = () => ![0, 3, 7, 8].includes(count++ % 12);
    await pass(120_000);
    expect(disturbances()).toEqual(before);
  });

  it("is undisturbed when the only speaker mutes", async () => {
    await start({ speaking: false });
    const before = disturbances();
    path.hearing = false;
    await pass(20_000);
    expect(disturbances()).toEqual(before);
  });
});

describe("the watchdog", () => {
  const counters = (bytesReceived: number, packetsSent: number) => ({
    bytesReceived,
    packetsSent,
    responsesReceived: 0,
    requestsSent: 0,
    roundTrip: 40,
  });
  const handlers = () => ({ reach: vi.fn(() => Promise.resolve({ reconnected: false })), dead: vi.fn() });

  it("does not count a frozen page as silence", () => {
    const calls = handlers();
    const watchdog = new Watchdog(calls);
    for (const at of [0, 500, 1_000]) watchdog.update(at, counters(at, at));
    watchdog.update(30_000, counters(1_000, 1_001));
    expect(calls.reach).not.toHaveBeenCalled();
  });

  it("backs off on a path that keeps dying", async () => {
    const calls = handlers();
    const watchdog = new Watchdog(calls);
    let received = 0;
    // 4 s of silence after every second of packets, 60 times.
    for (let at = 0; at < 300_000; at += 100) {
      watchdog.update(at, counters(at % 5_000 < 1_000 ? ++received : received, at));
      await Promise.resolve();
    }
    expect(calls.dead.mock.calls.length).toBeGreaterThan(0);
    expect(calls.dead.mock.calls.length).toBeLessThanOrEqual(8);
  });
});
