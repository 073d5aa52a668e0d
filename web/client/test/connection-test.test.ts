import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { Client } from "../src/client.js";
import type { TestFinding, TestStep } from "../src/media/connection-test.js";
import { fakeBrowser, FakePeerConnection } from "./fakes/browser.js";
import { FakeServer } from "./fakes/server.js";

const RELAY = { urls: "turns:voice.example:443?transport=tcp", username: "u", credential: "c" };
const ANSWER = [
  "v=0",
  "a=candidate:1 1 UDP 2130706431 192.0.2.1 7880 typ host",
  "a=candidate:2 1 TCP 1671430143 192.0.2.1 7880 typ host tcptype passive",
  "",
].join("\r\n");

/** The transports that work. Each connection infers its own from its remaining candidates. */
let open: Set<string>;
/** Loss among the echoed packets. */
let lost = 0;

class TestedConnection extends FakePeerConnection {
  #polls = 0;

  override async setRemoteDescription(description?: { sdp: string }): Promise<void> {
    await super.setRemoteDescription();
    const relayed = this.configuration.iceTransportPolicy === "relay";
    const protocols = [...(description?.sdp ?? "").matchAll(/a=candidate:\d 1 (\w+)/g)].map(([, protocol]) =>
      protocol!.toLowerCase(),
    );
    if (protocols.some((protocol) => open.has(relayed ? "turn" : protocol)))
      queueMicrotask(() => this.become("connected"));
  }

  override async getStats(): Promise<Map<string, object>> {
    const n = this.#polls++;
    return new Map<string, object>([
      ["in", { type: "inbound-rtp", kind: "audio", packetsReceived: n * (150 - lost), packetsLost: n * lost }],
      ["transport", { type: "transport", selectedCandidatePairId: "pair" }],
      ["pair", { type: "candidate-pair", id: "pair", currentRoundTripTime: 0.045 }],
    ]);
  }
}

let server: FakeServer;
let browser: ReturnType<typeof fakeBrowser>;

beforeEach(() => {
  vi.useFakeTimers({ now: 1_000_000 });
  browser = fakeBrowser();
  vi.stubGlobal("RTCPeerConnection", TestedConnection);
  vi.stubGlobal(
    "fetch",
    vi.fn(async () => ({})),
  );
  server = new FakeServer();
  server.answers["connect"] = () => ({ result: { ...server.welcome(false), iceServers: [RELAY] } });
  server.answers["ping"] = () => ({ result: { time: Date.now() } });
  server.answers["echo"] = () => ({ result: { answer: ANSWER, reached: ["udp"], ports: [7880, 7881] } });
  open = new Set(["udp", "tcp", "turn"]);
  lost = 0;
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

async function test(url = "https://voice.example"): Promise<Map<TestStep, TestFinding>> {
  const client = new Client({ url, name: "Ann" });
  const found = new Map<TestStep, TestFinding>();
  const done = client.testConnection((finding) => found.set(finding.step, finding));
  await vi.advanceTimersByTimeAsync(60_000);
  await done;
  await client.close();
  expect(FakePeerConnection.open).toEqual([]);
  return found;
}

const results = (found: Map<TestStep, TestFinding>) =>
  Object.fromEntries(
    [...found].map(([step, { result, problem, side }]) => [step, [result, problem, side].filter(Boolean).join(" ")]),
  );

describe("the connection test", () => {
  it("passes when all transports work", async () => {
    const found = await test();
    expect(new Set(Object.values(results(found)))).toEqual(new Set(["good"]));
    expect([found.size, found.get("roundTrip")?.value, found.get("loss")?.value]).toEqual([9, 45, 0]);
    expect(FakePeerConnection.made.map(({ configuration }) => configuration.iceTransportPolicy)).toEqual([
      undefined,
      undefined,
      "relay",
    ]);
  });

  it("reports which side blocks a transport", async () => {
    open = new Set(["turn"]);
    const found = await test();
    // Other clients have connected over UDP, and none over TCP.
    expect(results(found)).toMatchObject({
      udp: "bad blocked network",
      tcp: "bad blocked server",
      turn: "good",
      roundTrip: "good",
    });
    expect(found.get("udp")?.ports).toEqual([7880, 7881]);
  });

  it("reports a missing TURN server only if no other transport works", async () => {
    server.answers["connect"] = () => ({ result: server.welcome(false) });
    expect((await test()).get("turn")).toEqual({ step: "turn", result: "skipped" });
    open.clear();
    expect(results(await test())).toMatchObject({ turn: "bad missing server", roundTrip: "skipped", loss: "skipped" });
  });

  it("reports packet loss", async () => {
    lost = 30;
    expect((await test()).get("loss")).toEqual({
      step: "loss",
      result: "bad",
      problem: "lossy",
      side: "you",
      value: 0.2,
    });
  });

  it("requires an invitation if the server does", async () => {
    server.answers["connect"] = () => ({ error: { code: 401, message: "no token", data: { reason: "unauthorized" } } });
    expect(results(await test())).toMatchObject({
      certificate: "good",
      websocket: "bad uninvited you",
      udp: "skipped",
      loss: "skipped",
    });
  });

  it("distinguishes an unreachable server from being offline", async () => {
    vi.stubGlobal(
      "fetch",
      vi.fn(async () => Promise.reject(new TypeError("failed to fetch"))),
    );
    expect(results(await test())).toMatchObject({ name: "bad unreachable server", websocket: "skipped" });
    vi.stubGlobal("navigator", { onLine: false });
    expect(results(await test())).toMatchObject({ name: "bad offline you" });
  });

  it("detects a server whose responses are blocked by CORS", async () => {
    vi.stubGlobal(
      "fetch",
      vi.fn(async () => Promise.reject(new TypeError("failed to fetch"))),
    );
    expect(results(await test("https://another.example"))).toMatchObject({
      name: "good",
      certificate: "good",
      websocket: "good",
      udp: "good",
    });
    server.reachable = false;
    expect(results(await test("https://another.example"))).toMatchObject({
      name: "bad unreachable server",
      websocket: "skipped",
    });
  });

  it("reports what blocks WebSockets", async () => {
    server.reachable = false;
    expect(results(await test())).toMatchObject({ name: "good", websocket: "bad blocked network" });
  });

  it("detects clock skew", async () => {
    server.answers["ping"] = () => ({ result: { time: Date.now() - 120_000 } });
    expect((await test()).get("clock")).toEqual({
      step: "clock",
      result: "bad",
      problem: "wrong",
      side: "you",
      value: 120_000,
    });
  });

  it("reports that the microphone requires HTTPS", async () => {
    expect(results(await test("http://192.0.2.1"))).toMatchObject({ certificate: "bad insecure server" });
    expect(results(await test("http://127.0.0.1:8080"))).toMatchObject({ certificate: "good" });
  });

  it("works without WebRTC", async () => {
    vi.stubGlobal("RTCPeerConnection", undefined);
    expect(results(await test())).toMatchObject({
      udp: "bad unsupported you",
      turn: "bad unsupported you",
      loss: "skipped",
    });
    expect(browser.devices.requested).toEqual([]);
  });
});
