import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { fakeBrowser, FakePeerConnection, FakeTrack } from "./fakes/browser.js";
import { enter } from "./fakes/client.js";
import { FakeServer, participant, settle } from "./fakes/server.js";

let server: FakeServer;

beforeEach(() => {
  vi.useFakeTimers();
  fakeBrowser();
  server = new FakeServer();
  const people = [participant("p-bob", { user: "u-bob", csrc: 22 }), participant("p-eve", { user: "u-eve", csrc: 33 })];
  server.room = { ...server.room, participants: [server.self, ...people] };
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

const track = () => new FakeTrack() as unknown as MediaStreamTrack;

describe("the offer", () => {
  it("has the microphone first, then the slots, in Opus, and labels the sources", async () => {
    const { room } = await enter({ slots: 3 });
    const { transceivers } = FakePeerConnection.last;
    expect(transceivers.map((t) => t.direction)).toEqual(["sendonly", "recvonly", "recvonly", "recvonly"]);
    const [microphone, ...slots] = transceivers.map(({ codecs }) => codecs.map(({ mimeType }) => mimeType));
    expect([microphone, new Set(slots.map(String))]).toEqual([
      ["audio/opus", "audio/red"],
      new Set(["audio/opus,audio/red"]),
    ]);
    expect(server.connection.last("join")?.params).toMatchObject({ offer: "offer", sources: { "0": "microphone" } });
    expect(room.mediaState).toBe("connected");
  });

  it("requests no more slots than the server allows", async () => {
    await enter({ slots: 40 });
    expect(FakePeerConnection.last.transceivers).toHaveLength(11);
  });

  it("is omitted for a text-only join, and sent once there is a microphone", async () => {
    const { room } = await enter({ slots: 0 });
    expect(FakePeerConnection.made).toEqual([]);
    expect(server.connection.last("join")?.params).toEqual({ room: "lounge", mix: true, muted: true });
    expect(room.mediaState).toBe("none");
    await room.setMicrophone(track());
    await settle();
    expect(server.connection.last("join")?.params["offer"]).toBe("offer");
    FakePeerConnection.last.become("connected");
    expect(room.mediaState).toBe("connected");
  });

  it("is omitted without WebRTC", async () => {
    vi.stubGlobal("RTCPeerConnection", undefined);
    const { room } = await enter();
    expect([room.mediaState, room.mediaProblem]).toEqual(["none", "unsupported"]);
  });
});
