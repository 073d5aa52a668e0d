import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { VideoTransceivers } from "../src/media/video-transceivers.js";
import { fakeBrowser, fakeCamera, FakeMediaStream, FakePeerConnection, type FakeTrack } from "./fakes/browser.js";
import { enter } from "./fakes/client.js";
import { FakeServer, settle } from "./fakes/server.js";

beforeEach(() => {
  vi.useFakeTimers();
  fakeBrowser();
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

const asTrack = (fake: FakeTrack | null) => fake as unknown as MediaStreamTrack | null;

describe.each(["camera", "screen"] as const)("a stopped %s", (source) => {
  let video: VideoTransceivers;
  let track: FakeTrack;
  const sender = () => FakePeerConnection.last.video[source].sender;
  const active = () => sender().encodings.flatMap(({ active }, i) => (active ? [i] : []));
  const send = (fake: FakeTrack | null) => video.sending.find((one) => one.source === source)!.send(asTrack(fake));

  beforeEach(async () => {
    const connection = new FakePeerConnection();
    video = new VideoTransceivers(connection as unknown as RTCPeerConnection, undefined);
    await connection.setRemoteDescription();
    await send((track = fakeCamera()));
  });

  it.each([
    ["it is removed", () => void send(null)],
    ["it ends", () => track.end()],
    ["its owner stops it", () => (track.stop(), video.followSizes())],
  ])("has no active layer once %s, whatever the server wants", async (_, stop) => {
    stop();
    await settle();
    expect([active(), sender().track]).toEqual([[], null]);
    for (const wanted of [[], [0, 1]]) {
      video.setLayers(source, wanted);
      await settle();
      expect(active()).toEqual([]);
    }
    await send(fakeCamera());
    expect(active()).toEqual([0, 1]);
  });

  it("is active if it returns while it is being stopped", async () => {
    await Promise.all([send(null), send(track)]);
    expect([active(), sender().track]).toEqual([[0, 1, 2], track]);
  });

  it("stays inactive if the next track is removed while it is being started", async () => {
    await send(null);
    await Promise.all([send(fakeCamera()), send(null)]);
    expect([active(), sender().history]).toEqual([[], [track, null]]);
  });

  it("has its last frame overwritten in Firefox before another track starts", async () => {
    const black = fakeCamera();
    const canvas = { getContext: () => ({ fillRect: vi.fn() }), captureStream: () => new FakeMediaStream([black]) };
    Object.assign(navigator, { userAgent: "Gecko/20100101 Firefox/153.0" });
    Object.assign(document, { createElement: () => canvas });
    await send(null);
    const next = fakeCamera();
    void send(next);
    await vi.advanceTimersByTimeAsync(200);
    expect([active(), sender().track]).toEqual([[], black]);
    await vi.advanceTimersByTimeAsync(100);
    expect([active(), sender().track, black.readyState]).toEqual([[0, 1, 2], next, "ended"]);
  });
});

it("restores the layers that a negotiation changed", async () => {
  new FakeServer();
  const { room } = await enter({ video: 1 });
  await room.setCamera(asTrack(fakeCamera()));
  await room.shareScreen();
  await room.stopScreen();
  const { camera, screen } = FakePeerConnection.last.video;
  const active = () => [camera, screen].map(({ sender }) => sender.encodings.filter(({ active }) => active).length);
  for (const encoding of [...camera.sender.encodings, ...screen.sender.encodings]) encoding.active = !encoding.active;
  await room.showVideo(2);
  await settle();
  expect(active()).toEqual([3, 0]);
});
