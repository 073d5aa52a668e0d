import { beforeEach, describe, expect, it } from "vitest";
import { RemoteVideo } from "../src/media/remote-video.js";
import type { Slot } from "../src/core/protocol.js";
import { FakeReceiver } from "./fakes/browser.js";
import { participant } from "./fakes/server.js";

let changes: number;
let video: RemoteVideo;
let receivers: FakeReceiver[];

const attach = (...now: FakeReceiver[]) => {
  video.attach(new Map(now.map((receiver, i) => [String(i), receiver as unknown as RTCRtpReceiver])));
};
const slot = (mid: number, who: string | null, source = "camera"): Slot => ({
  mid: String(mid),
  kind: "video",
  participant: who,
  source: who && source,
});
const bob = (camera: boolean, screen = false) => participant("bob", { camera, screen });
const track = (i: number) => receivers[i]?.track;

beforeEach(() => {
  changes = 0;
  video = new RemoteVideo(() => changes++);
  receivers = [new FakeReceiver("video"), new FakeReceiver("video")];
  attach(...receivers);
});

describe("RemoteVideo", () => {
  it("shows a track from its first packet, and emits the change", () => {
    video.setSlots([slot(0, "bob"), slot(1, null)]);
    expect([video.of("bob", "camera"), changes]).toEqual([null, 0]);
    track(0)?.become(false);
    expect([video.of("bob", "camera"), video.of("bob", "screen"), changes]).toEqual([track(0), null, 1]);
    expect([...video.trackIds]).toEqual([track(0)?.id]);
    video.setSlots([slot(0, null), slot(1, null)]);
    expect([video.of("bob", "camera"), changes]).toEqual([null, 2]);
  });

  it("distinguishes camera from screen, and follows a reassigned slot", () => {
    receivers.forEach(({ track }) => track.become(false));
    video.setSlots([slot(0, "bob"), slot(1, "bob", "screen")]);
    expect([video.of("bob", "camera"), video.of("bob", "screen")]).toEqual([track(0), track(1)]);
    video.setSlots([slot(0, "eve"), slot(1, "bob", "screen")]);
    expect([video.of("bob", "camera"), video.of("eve", "camera")]).toEqual([null, track(0)]);
  });

  it("emits nothing without a change, or for audio slots", () => {
    track(0)?.become(false);
    video.setSlots([slot(0, "bob")]);
    video.setSlots([slot(0, "bob"), { ...slot(1, "eve"), kind: "audio" }]);
    expect(changes).toBe(1);
  });

  it("hides a source that was turned off, until the participant or the server says otherwise", () => {
    track(0)?.become(false);
    video.setSlots([slot(0, "bob")]);
    video.participantUpdated(bob(false), bob(true));
    expect(video.of("bob", "camera")).toBeNull();
    video.setSlots([slot(0, "bob"), slot(1, "eve")]); // an update for another slot
    expect(video.of("bob", "camera")).toBeNull();
    video.participantUpdated(bob(true), bob(false));
    expect(video.of("bob", "camera")).toBe(track(0));
    video.participantUpdated(bob(false), bob(true));
    video.setSlots([slot(0, null)]);
    video.setSlots([slot(0, "bob")]); // sends without signaling it
    expect(video.of("bob", "camera")).toBe(track(0));
  });

  it("keeps the last frame across a handover, but never another participant's", () => {
    track(0)?.become(false);
    video.setSlots([slot(0, "bob")]);
    const [old] = receivers;
    receivers = [new FakeReceiver("video"), new FakeReceiver("video")];
    attach(...receivers);
    expect([video.of("bob", "camera"), changes]).toEqual([old?.track, 1]);
    track(0)?.become(false);
    expect([video.of("bob", "camera"), changes]).toEqual([track(0), 2]);
    video.setSlots([slot(0, "eve"), slot(1, "bob")]);
    expect([video.of("bob", "camera"), video.of("eve", "camera")]).toEqual([null, track(0)]);
  });

  it.each<[string, (stop: () => void) => void]>([
    ["sharing ends", (stop) => (stop(), video.rosterChanged())],
    ["the slot goes to another participant", () => video.setSlots([slot(0, "eve")])],
    ["the slot goes to the presenter's camera", () => video.setSlots([slot(0, "bob")])],
  ])("keeps the last frame of an idle screen until %s", (_, end) => {
    let sharing = true;
    video = new RemoteVideo(
      () => changes++,
      () => sharing,
    );
    attach(...receivers);
    track(0)?.become(false);
    video.setSlots([slot(0, "bob", "screen")]);
    track(0)?.become(true);
    video.setSlots([slot(0, null)]);
    expect([video.of("bob", "screen"), changes]).toEqual([track(0), 1]);
    end(() => (sharing = false));
    expect(video.of("bob", "screen")).toBeNull();
  });

  it("is empty after closing", () => {
    track(0)?.become(false);
    video.setSlots([slot(0, "bob")]);
    video.close();
    track(0)?.become(true);
    expect([video.of("bob", "camera"), changes]).toEqual([null, 1]);
  });
});
