import fc from "fast-check";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { Flow } from "../src/media/socket/flow.js";
import { readPacket, writePacket } from "../src/media/socket/rtp.js";
import "../src/media/socket/socket-peer.js";
import { fakeBrowser, fakeCamera, FakePeerConnection } from "./fakes/browser.js";
import { enter } from "./fakes/client.js";
import { FakeServer, FakeSocket } from "./fakes/server.js";
import { FakeMediaSocket, fakeWebAudio } from "./fakes/websocket-voice.js";

let server: FakeServer;
let sockets: FakeMediaSocket[];
let audio: ReturnType<typeof fakeWebAudio>;
let mode: "auto" | "first" | undefined;
let refusesSockets: boolean;
let dropsHandshakes: boolean;

beforeEach(() => {
  vi.useFakeTimers();
  fakeBrowser();
  Object.assign(navigator, { userAgent: "" });
  server = new FakeServer();
  [sockets, audio, mode, refusesSockets] = [[], fakeWebAudio(), "auto", false];
  dropsHandshakes = false;
  for (const [name, fake] of Object.entries(audio.globals)) vi.stubGlobal(name, fake);
  function WebSocket(url: string, protocol: string) {
    if (protocol !== "hubbub.media.v1") return new FakeSocket(url, protocol);
    const socket = new FakeMediaSocket(dropsHandshakes ? () => {} : undefined);
    if (refusesSockets) socket.end(1006);
    sockets.push(socket);
    return socket;
  }
  vi.stubGlobal("WebSocket", Object.assign(WebSocket, { CONNECTING: 0, OPEN: 1 }));
  setInterval(() => sockets.forEach((socket) => socket.tick()), 1_000);
  server.answers["connect"] = () => ({ result: { ...server.welcome(false), webSocketVoice: mode } });
  server.answers["join"] = (request) => {
    const ticket = String(request.params["offer"]).includes("a=websocket:") && { answer: "a=websocket-ticket:t" };
    return { result: { ...server.joined(request), ...ticket } };
  };
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

/** Advances the clock, and waits for the dynamic import, which needs real time. */
async function pass(milliseconds: number): Promise<void> {
  for (let left = milliseconds; left > 0; left -= 500) {
    await vi.advanceTimersByTimeAsync(Math.min(left, 500));
    await vi.dynamicImportSettled();
    await vi.advanceTimersByTimeAsync(0);
  }
}

/** Whether a frame of speech leaves over any WebSocket. */
function isSent(): boolean {
  const count = () => sockets.reduce((sum, { packets }) => sum + packets[1]!, 0);
  const before = count();
  audio.speak();
  return count() > before;
}

const openSockets = () => sockets.filter(({ readyState }) => readyState < 2);

async function enterBehindFirewall() {
  const joined = await enter({ microphone: true }, { connected: false });
  await pass(3_100);
  return joined;
}

describe("voice over a WebSocket", () => {
  it("ends a stalled handshake, which would hold up the browser's later ones", async () => {
    dropsHandshakes = true;
    await enterBehindFirewall();
    const [stalled] = sockets;
    expect(stalled?.readyState).toBe(0);
    await pass(10_000);
    expect(stalled?.readyState).toBe(3);
  });

  it("is not opened while WebRTC works", async () => {
    const { room } = await enter({ microphone: true });
    await pass(20_000);
    expect([room.webSocketVoice, sockets]).toEqual(["unused", []]);
  });

  it("is the fallback after three seconds, until WebRTC connects", async () => {
    const { room } = await enter({ microphone: true }, { connected: false });
    await pass(2_900);
    expect(sockets).toEqual([]);
    await pass(200);
    expect([room.mediaState, room.webSocketVoice, isSent()]).toEqual(["connected", "active", true]);

    const states: string[] = [];
    room.on("media", (state) => states.push(`${state} ${room.webSocketVoice}`));
    const attempt = FakePeerConnection.last;
    expect([server.connection.last("negotiate")?.params["ahead"], attempt.sending]).toEqual([true, null]);
    attempt.become("connected");
    await pass(100);
    expect(server.connection.last("join")?.params).toMatchObject({ keepMedia: true });
    expect([states, openSockets(), isSent()]).toEqual([["connected unused"], [], false]);
    expect(attempt.sending).toBe(room.microphone);
  });

  it("tries WebRTC ever less often, without disturbing the voice", async () => {
    const { room } = await enterBehindFirewall();
    await pass(300_000);
    expect([server.connection.count("negotiate"), server.connection.count("join")]).toEqual([6, 2]);
    expect([room.mediaState, isSent()]).toEqual(["connected", true]);
    await room.leave();
    expect([FakePeerConnection.open, openSockets()]).toEqual([[], []]);
  });

  it("takes over when an ICE restart does not help", async () => {
    const { room } = await enter({ microphone: true });
    FakePeerConnection.last.become("disconnected");
    await pass(3_600);
    expect([room.mediaState, room.webSocketVoice, isSent()]).toEqual(["connected", "active", true]);
  });

  it("is where the next room starts", async () => {
    const { client } = await enterBehindFirewall();
    const next = await client.join("kitchen", { microphone: true });
    await pass(100);
    expect([next.mediaState, openSockets().length, isSent()]).toEqual(["connected", 1, true]);
  });

  it("comes first if the operator says so", async () => {
    mode = "first";
    const { room } = await enter({ microphone: true }, { connected: false });
    await pass(100);
    expect([room.mediaState, room.webSocketVoice]).toEqual(["connected", "active"]);
  });

  it("is not tried if the server has none", async () => {
    mode = undefined;
    const { room } = await enterBehindFirewall();
    await pass(7_000);
    expect([room.mediaProblem, room.webSocketVoice, sockets]).toEqual(["blocked", "unused", []]);
  });

  it("sends nothing while muted, also across changes of transport", async () => {
    const { room } = await enterBehindFirewall();
    void room.setMuted(true);
    expect(isSent()).toBe(false);
    const attempt = FakePeerConnection.last;
    attempt.become("connected");
    await pass(100);
    expect(attempt.transceivers[0]!.sender.history).toEqual([]);
    attempt.become("disconnected");
    await pass(3_600);
    expect([room.webSocketVoice, isSent()]).toEqual(["active", false]);
    await room.setMuted(false);
    expect(isSent()).toBe(true);
  });

  it("announces a camera only while WebRTC carries it", async () => {
    const { room } = await enterBehindFirewall();
    const announced = () => server.connection.last("update")?.params["camera"];
    await room.setCamera(fakeCamera() as unknown as MediaStreamTrack);
    expect(announced()).toBeUndefined();
    FakePeerConnection.last.become("connected");
    await pass(100);
    expect([announced(), FakePeerConnection.last.video.camera.sender.track]).toEqual([true, room.camera]);
    FakePeerConnection.last.become("disconnected");
    await pass(3_600);
    expect(announced()).toBe(false);
  });

  it.each([
    ["is cut", (socket: FakeMediaSocket) => socket.end(1006), 100],
    ["goes silent", (socket: FakeMediaSocket) => (socket.stalled = true), 3_100],
  ])("is replaced when it %s", async (_, fault, within) => {
    const { room } = await enterBehindFirewall();
    await pass(3_000);
    fault(sockets[0]!);
    await pass(within);
    expect([room.mediaState, sockets.length, openSockets().length, isSent()]).toEqual(["connected", 2, 1, true]);
  });

  it("lets signaling explain a close by the server before it joins again", async () => {
    await enterBehindFirewall();
    await pass(3_000);
    sockets[0]!.end(1000);
    await pass(1_900);
    expect(server.connection.count("join")).toBe(2);
    await pass(200);
    expect(server.connection.count("join")).toBe(3);
  });

  it("leaves slow WebRTC its time if the WebSocket is refused", async () => {
    refusesSockets = true;
    const { room } = await enterBehindFirewall();
    await pass(9_000);
    FakePeerConnection.last.become("connected");
    expect([room.mediaState, room.webSocketVoice, sockets.length]).toEqual(["connected", "unused", 1]);
  });

  it.each([
    ["WebCodecs", () => vi.stubGlobal("AudioEncoder", undefined)],
    ["the worklet", () => (audio.globals.AudioContext.loads = false)],
  ])("is reported as unsupported without %s", async (_, remove) => {
    remove();
    const { room } = await enterBehindFirewall();
    await pass(60_000);
    const tried = sockets.length;
    await expect.poll(() => pass(1_000).then(() => room.mediaProblem), { interval: 0 }).toBe("blocked");
    await pass(60_000);
    expect([room.mediaState === "connected", sockets.length]).toEqual([false, tried]);
  });

  it("drops audio while too much is unacknowledged", async () => {
    await enterBehindFirewall();
    isSent();
    sockets[0]!.tick();
    sockets[0]!.stalled = true;
    const sent: boolean[] = [];
    for (let step = 0; step < 10; step++) {
      await pass(100);
      sent.push(isSent());
    }
    expect(sent.indexOf(false)).toBe(7);
    sockets[0]!.stalled = false;
    sockets[0]!.tick();
    expect(isSent()).toBe(true);
  });
});

describe("the wire format", () => {
  it("round-trips a packet", () => {
    const payload = Uint8Array.of(1, 2, 3);
    const packet = { ssrc: 1, sequence: 65_535, timestamp: 2 ** 32 - 1, marker: true, level: 30, csrcs: [], payload };
    expect(new Flow().read(1, new Flow().write(1, writePacket(packet)))?.map(readPacket)).toEqual([packet]);
  });

  it.each([400, 700, 1_500])("sends all audio again soon after other traffic has added %d ms", (queue) => {
    const [client, server] = [new Flow(), new Flow()];
    const up: { arrives: number; message: Uint8Array<ArrayBuffer> }[] = [];
    let dropped = 0;
    for (let now = 20; now <= 20_000; now += 20) {
      if (client.congested) dropped += Number(now > 8_000);
      else up.push({ arrives: now + 40 + (now > 3_000 ? queue : 0), message: client.write(now, Uint8Array.of(1)) });
      while (up[0] && up[0].arrives <= now) {
        server.read(now, up.shift()!.message);
        if (server.owesAcknowledgement) client.read(now, server.write(now));
      }
    }
    expect(dropped).toBe(0);
  });

  it("reads any bytes without throwing", () => {
    const property = fc.property(fc.uint8Array({ maxLength: 90, size: "max" }), (bytes) => {
      const message = new Uint8Array(bytes);
      expect(readPacket(message)?.payload.length ?? 0).toBeLessThanOrEqual(Math.max(0, message.length - 12));
      expect(new Flow().read(1, message)?.length ?? 0).toBeLessThanOrEqual(message.length / 2);
    });
    fc.assert(property);
  });
});
