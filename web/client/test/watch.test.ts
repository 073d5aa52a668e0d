import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { Slot } from "../src/core/protocol.js";
import type { WatchedVideo } from "../src/index.js";
import { fakeBrowser, fakeCamera, FakeMediaStream, FakePeerConnection } from "./fakes/browser.js";
import { enter } from "./fakes/client.js";
import { FakeServer, participant, settle } from "./fakes/server.js";

let server: FakeServer;

beforeEach(() => {
  vi.useFakeTimers();
  fakeBrowser();
  server = new FakeServer();
  const others = [participant("bob", { csrc: 22, camera: true }), participant("eve", { csrc: 33, camera: true })];
  server.room = { ...server.room, participants: [server.self, ...others] };
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

const camera = (who: string, maxHeight?: number): WatchedVideo => ({
  participant: who,
  source: "camera",
  ...(maxHeight !== undefined && { maxHeight }),
});
const sent = () => server.connection.requests.filter(({ method }) => method === "watch").map(({ params }) => params);
const unknownMethod = () => ({ error: { code: -32601, message: "method not found" } });

async function joined() {
  const { room } = await enter({ slots: 1, video: 1 });
  await settle();
  return room;
}

describe("watch", () => {
  it("sends each change once, and nothing for a program that does not call it", async () => {
    const room = await joined();
    for (const videos of [null, [camera("bob", 180)], [camera("bob", 180)], [], null]) {
      room.watch(videos);
      await settle();
    }
    expect(sent()).toEqual([{ videos: [camera("bob", 180)] }, { videos: [] }, {}]);
  });

  it("merges duplicates, rounds heights and keeps to 100 entries", async () => {
    const room = await joined();
    const many = Array.from({ length: 120 }, (_, i) => camera(`p${i}`));
    room.watch([camera("bob", 90), camera("eve", 90), camera("bob", 359.5), camera("eve", Infinity), ...many]);
    await settle();
    expect(sent()).toEqual([{ videos: [camera("bob", 360), camera("eve"), ...many.slice(0, 98)] }]);
  });

  it.each([camera(""), camera("bob", -1), camera("bob", NaN), { participant: "bob", source: "film" }])(
    "refuses %o",
    async (entry) => {
      const room = await joined();
      expect(() => room.watch([entry as WatchedVideo])).toThrow(TypeError);
      expect(room.videoStatus("eve", "camera")).toBe("loading");
    },
  );

  it("stays within the rate limit, and ends with the latest list", async () => {
    const room = await joined();
    for (let height = 1; height <= 1_000; height++) {
      room.watch([camera("bob", height)]);
      await vi.advanceTimersByTimeAsync(10);
    }
    await vi.advanceTimersByTimeAsync(400);
    expect(sent().length).toBeLessThanOrEqual(31);
    expect(sent().at(-1)).toEqual({ videos: [camera("bob", 1_000)] });
  });

  it("waits as long as the server asks after a 429, and then sends the latest list", async () => {
    const room = await joined();
    const data = { reason: "rate_limited", retryAfter: 700 };
    server.answers["watch"] = () => (sent().length > 1 ? { result: {} } : { error: { code: 429, message: "", data } });
    room.watch([camera("bob")]);
    await settle();
    room.watch([]);
    await vi.advanceTimersByTimeAsync(699);
    expect(sent()).toHaveLength(1);
    await vi.advanceTimersByTimeAsync(5_000);
    expect(sent().slice(1)).toEqual([{ videos: [] }]);
  });

  it.each([true, false])("is sent again after reconnecting (resumed: %s)", async (resumable) => {
    const room = await joined();
    room.watch([]);
    await settle();
    server.resumable = resumable;
    server.connection.close(1006);
    await vi.advanceTimersByTimeAsync(1_000);
    FakePeerConnection.last.become("connected");
    await settle();
    expect([server.connections.length, sent()]).toEqual([2, [{ videos: [] }]]);
  });

  it("is not sent after leaving", async () => {
    const room = await joined();
    await room.leave();
    room.watch([]);
    await vi.advanceTimersByTimeAsync(5_000);
    expect(sent()).toEqual([]);
  });

  it("asks an older node once, and the next node again", async () => {
    const room = await joined();
    server.answers["watch"] = unknownMethod;
    for (const videos of [[], [camera("bob")]]) {
      room.watch(videos);
      await settle();
    }
    expect(sent()).toHaveLength(1);
    server.connection.close(1006);
    await vi.advanceTimersByTimeAsync(1_000);
    expect(sent()).toEqual([{ videos: [camera("bob")] }]);
  });

  it("sends an older node only the best layer of a screen", async () => {
    const room = await joined();
    server.answers["watch"] = unknownMethod;
    await room.shareScreen(new FakeMediaStream([fakeCamera()]) as unknown as MediaStream);
    await settle();
    expect(FakePeerConnection.last.video.screen.sender.encodings.map(({ active }) => active)).toEqual([
      false,
      false,
      true,
    ]);
  });
});

describe("videoStatus", () => {
  const assign = (who: string | null, more: Partial<Slot> = {}) =>
    server.connection.notify("slots", {
      slots: [{ mid: "5", kind: "video", participant: who, source: who && "camera", ...more }],
    });
  function receiver() {
    const [slot] = FakePeerConnection.last.video.slots;
    if (!slot) throw new Error("no video slot");
    return slot.receiver;
  }

  it("gives the reason for each absence, and emits each change", async () => {
    const room = await joined();
    let reported = "";
    room.on("videoStatus", () => (reported = ["bob", "eve"].map((id) => room.videoStatus(id, "camera")).join()));
    expect(room.videoStatus("bob", "screen")).toBe("off");
    assign("bob");
    expect(reported).toBe("loading,no_slot");
    receiver().track.become(false);
    expect(reported).toBe("receiving,no_slot");
    assign("bob", { paused: "bandwidth" });
    expect(reported).toBe("bandwidth,no_slot");
    assign("bob", { paused: "codec" });
    room.watch([camera("bob")]);
    expect(reported).toBe("codec,not_watched");
  });

  it("is loading until a reused slot delivers a frame of its new participant", async () => {
    const room = await joined();
    assign("bob");
    receiver().track.become(false);
    receiver().contributing = [{ source: 22, timestamp: 1 }];
    assign(null);
    assign("eve");
    await vi.advanceTimersByTimeAsync(5_000);
    expect(room.videoStatus("eve", "camera")).toBe("loading");
    const changed = vi.fn();
    room.on("videoStatus", changed);
    receiver().contributing.push({ source: 33, timestamp: 2 });
    await vi.advanceTimersByTimeAsync(40);
    expect([room.videoStatus("eve", "camera"), changed.mock.calls.length]).toEqual(["receiving", 1]);
  });
});
