import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { Participant, Slot } from "../src/core/protocol.js";
import { fakeBrowser, FakePeerConnection } from "./fakes/browser.js";
import { enter } from "./fakes/client.js";
import { FakeServer, participant, settle } from "./fakes/server.js";

let server: FakeServer;
const bob = participant("bob", { csrc: 22, camera: true, screen: true });
const eve = participant("eve", { csrc: 33 });

beforeEach(() => {
  vi.useFakeTimers();
  fakeBrowser();
  server = new FakeServer();
  server.room = { ...server.room, participants: [server.self, bob, eve] };
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

async function joined() {
  const { room } = await enter({ slots: 1, video: 1 });
  await settle();
  return room;
}

function update(who: Participant) {
  server.room = { ...server.room, version: server.room.version + 1 };
  server.connection.notify("participant_updated", { participant: who, version: server.room.version });
}

describe("screen audio at volume 0", () => {
  async function sent() {
    await settle();
    return server.connection.requests.filter(({ method }) => method === "watch").map(({ params }) => params);
  }

  it("is declined with or without a watch list, until it is turned up", async () => {
    const room = await joined();
    room.setScreenVolume("bob", 0);
    await settle();
    room.watch([]);
    await settle();
    room.setScreenVolume("bob", 0.1);
    expect(await sent()).toEqual([{ mutedScreens: ["bob"] }, { videos: [], mutedScreens: ["bob"] }, { videos: [] }]);
  });

  it("is declined when it follows the voice's volume, once the participant shares", async () => {
    const room = await joined();
    room.setVolume("eve", 0);
    expect(await sent()).toEqual([]);
    update({ ...eve, screen: true });
    await settle();
    room.setScreenVolume("eve", 1);
    expect(await sent()).toEqual([{ mutedScreens: ["eve"] }, {}]);
  });

  it("is declined again after reconnecting", async () => {
    const room = await joined();
    room.setScreenVolume("bob", 0);
    await settle();
    server.connection.close(1006);
    await vi.advanceTimersByTimeAsync(1_000);
    expect([server.connections.length, await sent()]).toEqual([2, [{ mutedScreens: ["bob"] }]]);
  });
});

describe("a slot's picture", () => {
  const assign = (source: "camera" | "screen" | null, more: Partial<Slot> = {}) =>
    server.connection.notify("slots", {
      slots: [{ mid: "5", kind: "video", participant: source && "bob", source, ...more }],
    });

  async function showing(source: "camera" | "screen") {
    const room = await joined();
    const receiver = FakePeerConnection.last.video.slots[0]?.receiver;
    if (!receiver) throw new Error("no video slot");
    let rtpTimestamp = 0;
    const frame = () => {
      const timestamp = performance.timeOrigin + performance.now();
      const delivered = { source: bob.csrc, timestamp, rtpTimestamp: ++rtpTimestamp };
      receiver.contributing = [delivered];
    };
    const status = async (of = source) => {
      await vi.advanceTimersByTimeAsync(40);
      return room.videoStatus("bob", of);
    };
    assign(source);
    receiver.track.become(false);
    frame();
    return { room, frame, status };
  }

  it.each([
    ["paused", () => assign("camera", { paused: "bandwidth" })],
    ["freed", () => assign(null)],
  ])("is loading after it was %s, until a new frame arrives", async (_, interrupt) => {
    const { frame, status } = await showing("camera");
    interrupt();
    frame(); // still on its way
    await vi.advanceTimersByTimeAsync(5_000);
    assign("camera");
    expect(await status()).toBe("loading");
    frame();
    expect(await status()).toBe("receiving");
  });

  it("counts a frame that overtakes the end of the pause", async () => {
    const { frame, status } = await showing("screen");
    assign("screen", { paused: "bandwidth" });
    await vi.advanceTimersByTimeAsync(5_000);
    frame();
    assign("screen");
    expect(await status()).toBe("receiving");
  });

  it("is loading when the slot goes to the participant's other source", async () => {
    const { frame, status } = await showing("camera");
    assign("screen");
    expect(await status("screen")).toBe("loading");
    frame();
    expect(await status("screen")).toBe("receiving");
  });

  it("is loading when a screen is watched again, even before it has a slot", async () => {
    const { room, frame, status } = await showing("screen");
    room.watch([]);
    assign(null);
    await vi.advanceTimersByTimeAsync(15_000);
    room.watch(null);
    expect(await status()).toBe("loading");
    assign("screen");
    expect(await status()).toBe("loading");
    frame();
    expect(await status()).toBe("receiving");
  });

  it("stays while a screen is idle, but not into the next share", async () => {
    const { status } = await showing("screen");
    assign(null);
    await vi.advanceTimersByTimeAsync(15_000);
    expect(await status()).toBe("receiving");
    assign("screen");
    expect(await status()).toBe("receiving");
    update({ ...bob, screen: false });
    update(bob);
    expect(await status()).toBe("loading");
  });

  it("stays when an idle screen is watched again, unless that screen has resumed", async () => {
    const { room, status } = await showing("screen");
    assign(null);
    room.watch([]);
    await vi.advanceTimersByTimeAsync(15_000);
    room.watch(null);
    expect(await status()).toBe("receiving");
    assign("screen");
    expect(await status()).toBe("loading");
  });

  it("is reported when its new frame coincides with an unrelated slot update", async () => {
    const { room, frame } = await showing("camera");
    assign("screen");
    const reported: string[] = [];
    room.on("videoStatus", () => reported.push(room.videoStatus("bob", "screen")));
    frame();
    assign("screen");
    expect(reported).toEqual(["receiving"]);
  });

  it("is reported as delayed", async () => {
    const { room } = await showing("screen");
    const reported: boolean[] = [];
    room.on("videoStatus", () => reported.push(room.isVideoDelayed("bob", "screen")));
    assign("screen", { delayed: true });
    assign("screen");
    expect(reported).toEqual([true, false]);
  });
});
