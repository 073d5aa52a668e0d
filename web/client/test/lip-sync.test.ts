import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { Slot } from "../src/core/protocol.js";
import { LipSync, separateStreams } from "../src/media/lip-sync.js";
import { fakeBrowser, FakePeerConnection, FakeTrack } from "./fakes/browser.js";
import { enter } from "./fakes/client.js";
import { FakeServer } from "./fakes/server.js";

/** A receiver whose jitter buffer needs `delay` milliseconds, and follows a higher target. */
class Receiver {
  readonly track = new FakeTrack();
  jitterBufferTarget: number | null = null;
  /** The output device's latency in milliseconds. */
  output = 0;
  reads = 0;
  #total = 0;
  #outputTotal = 0;
  #count = 0;

  /** `rate`: samples or frames per second. */
  constructor(
    public delay: number,
    public rate: number,
  ) {}

  getStats = () => {
    this.reads++;
    this.#count += this.rate;
    this.#total += (this.rate * Math.max(this.delay, this.jitterBufferTarget ?? 0)) / 1000;
    this.#outputTotal += (this.rate * this.output) / 1000;
    return Promise.resolve(
      new Map([
        ["i", { type: "inbound-rtp", jitterBufferDelay: this.#total, jitterBufferEmittedCount: this.#count }],
        ["p", { type: "media-playout", totalPlayoutDelay: this.#outputTotal, totalSamplesCount: this.#count }],
      ]),
    );
  };
}

let receivers: Record<"a0" | "a1" | "v0", Receiver>;
let sync: LipSync;

const slot = (mid: string, participant: string | null, source: string, more: Partial<Slot> = {}): Slot => ({
  mid,
  kind: source === "camera" || source === "screen" ? "video" : "audio",
  participant,
  source,
  ...more,
});
const VOICES = [slot("a0", "ann", "microphone"), slot("a1", "bob", "microphone")];
const CAMERA = slot("v0", "bob", "camera");
const assign = (...slots: Slot[]) =>
  sync.update(slots, (mid) => receivers[mid as keyof typeof receivers] as unknown as RTCRtpReceiver);
const targets = () => Object.values(receivers).map((receiver) => receiver.jitterBufferTarget);
const seconds = (count: number) => vi.advanceTimersByTimeAsync(1_000 * count);

beforeEach(() => {
  vi.useFakeTimers();
  receivers = { a0: new Receiver(40, 48_000), a1: new Receiver(40, 48_000), v0: new Receiver(120, 30) };
  sync = new LipSync();
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

describe("lip sync", () => {
  it("delays the voice of the camera's owner only, without escalating", async () => {
    assign(...VOICES, CAMERA);
    await seconds(2);
    expect(targets()).toEqual([null, 150, null]);
    await seconds(60);
    expect(targets()).toEqual([null, 150, null]);
  });

  it("delays the video instead once the audio is later, output latency included", async () => {
    assign(...VOICES, CAMERA);
    await seconds(5);
    receivers.a1.output = 250;
    await seconds(20);
    expect(targets().slice(0, 2)).toEqual([null, null]);
    expect(Math.abs(receivers.v0.jitterBufferTarget! - 270)).toBeLessThanOrEqual(10);
  });

  it("leaves an unnoticeable offset alone", async () => {
    receivers.v0.delay = 30;
    assign(...VOICES, CAMERA);
    await seconds(10);
    expect(targets()).toEqual([null, null, null]);
  });

  it("limits the delay of a voice", async () => {
    receivers.v0.delay = 3_000;
    assign(...VOICES, CAMERA);
    await seconds(10);
    expect(targets()).toEqual([null, 200, null]);
  });

  it("delays a late screen's audio, but not the presenter's voice", async () => {
    receivers.v0.delay = 3_000;
    assign(slot("a0", "bob", "microphone"), slot("a1", "bob", "screen_audio"), slot("v0", "bob", "screen"));
    await seconds(10);
    expect(targets()).toEqual([null, 500, null]);
  });

  it.each([
    ["the audio slot changes hands", [VOICES[0]!, slot("a1", "eve", "microphone"), CAMERA]],
    ["the video slot changes hands", [...VOICES, slot("v0", "eve", "camera")]],
    ["the video slot is freed", [...VOICES, slot("v0", null, "camera")]],
    ["the video is paused", [...VOICES, slot("v0", "bob", "camera", { paused: "bandwidth" })]],
  ])("releases the voice immediately when %s", async (_, slots) => {
    assign(...VOICES, CAMERA);
    await seconds(5);
    assign(...slots);
    expect([targets(), vi.getTimerCount()]).toEqual([[null, null, null], 0]);
  });

  it("releases the voice when frames stop", async () => {
    assign(...VOICES, CAMERA);
    await seconds(5);
    receivers.v0.rate = 0;
    await seconds(1);
    expect(targets()).toEqual([null, null, null]);
  });

  it("discards statistics that arrive after the slot changed hands", async () => {
    assign(...VOICES, CAMERA);
    await seconds(1);
    vi.advanceTimersByTime(1_000);
    assign(...VOICES);
    await seconds(0);
    expect([receivers.v0.reads, targets()]).toEqual([2, [null, null, null]]);
  });

  it("reads no statistics without video", async () => {
    assign(...VOICES);
    await seconds(10);
    expect([receivers.a0.reads, receivers.a1.reads, vi.getTimerCount()]).toEqual([0, 0, 0]);
  });

  it("gives each slot its own stream", () => {
    const section = (kind: string, mid: number, stream: number) =>
      `m=${kind} 9\r\na=mid:${mid}\r\na=msid:slot-${stream} slot-${mid}\r\na=ssrc:7 msid:slot-${stream} slot-${mid}\r\n`;
    const session = "v=0\r\na=msid-semantic: WMS *\r\n";
    expect(separateStreams(session + section("audio", 1, 1) + section("video", 5, 1))).toBe(
      session + section("audio", 1, 1) + section("video", 5, 5),
    );
  });

  it("follows a room's slots, and ends with the room", async () => {
    fakeBrowser();
    const server = new FakeServer();
    const { room } = await enter({ slots: 1, video: 1 });
    await seconds(0);
    const [audio, video] = [FakePeerConnection.last.slot(0), FakePeerConnection.last.video.slots[0]!];
    Object.assign(audio, { jitterBufferTarget: null, getStats: receivers.a0.getStats });
    Object.assign(video.receiver, { getStats: receivers.v0.getStats });
    server.connection.notify("slots", { slots: [slot("1", "bob", "microphone"), slot(video.mid!, "bob", "camera")] });
    await seconds(2);
    expect(audio).toHaveProperty("jitterBufferTarget", 150);
    await room.leave();
    expect(audio).toHaveProperty("jitterBufferTarget", null);
  });
});
