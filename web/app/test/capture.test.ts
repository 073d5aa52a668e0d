import { beforeEach, expect, test, vi } from "vitest";
import { Capture } from "../src/state/app/capture.svelte";

class Track extends EventTarget {
  readonly stop = vi.fn();
  muted = false;

  getSettings(): MediaTrackSettings {
    return { deviceId: "chosen" };
  }
}

class Recorder extends Capture {
  readonly asked: string[] = [];
  answers: (() => Promise<Track>)[] = [];

  protected override acquire(deviceId: string): Promise<MediaStreamTrack> {
    this.asked.push(deviceId);
    return this.answers.shift()!() as unknown as Promise<MediaStreamTrack>;
  }
}

const refusal = (reason: string) => Object.assign(new Error("made to fail"), { reason });

/** A device that takes its time. */
function slow() {
  let give: (track: Track) => void = () => {};
  const answer = () => new Promise<Track>((resolve) => (give = resolve));
  return { answer, give: (track: Track) => give(track) };
}

let capture: Recorder;

beforeEach(() => {
  vi.stubGlobal("window", { isSecureContext: true });
  vi.stubGlobal("navigator", { mediaDevices: {} });
  vi.stubGlobal("document", Object.assign(new EventTarget(), { visibilityState: "visible" }));
  capture = new Recorder("camera", { microphone: "", camera: "" });
});

test("switching devices stops the previous track", async () => {
  const [first, second] = [new Track(), new Track()];
  capture.answers = [async () => first, async () => second];
  await capture.choose("a");
  await capture.choose("b");
  expect([capture.track, first.stop.mock.calls.length, second.stop.mock.calls.length]).toEqual([second, 1, 0]);
});

test("whoever sends a track gets the one that replaces it, whoever has opened that", async () => {
  const [first, second] = [new Track(), new Track()];
  const replaced = vi.fn();
  capture.answers = [async () => first, async () => second];
  capture.onreplaced = replaced;
  await capture.open();
  await capture.open();
  expect(replaced.mock.calls).toEqual([[second]]);
});

test("concurrent requests prompt once", async () => {
  const track = new Track();
  capture.answers = [async () => track];
  expect(await Promise.all([capture.choose("a"), capture.choose("a")])).toEqual([track, track]);
  expect(capture.asked).toEqual(["a"]);
});

test("a track that arrives after close is stopped", async () => {
  const [late, track] = [slow(), new Track()];
  capture.answers = [late.answer];
  const opened = capture.choose("a");
  expect(capture.opening).toBe(true);
  capture.close();
  expect(capture.opening).toBe(false);
  late.give(track);
  expect(await opened).toBeNull();
  expect([capture.track, capture.error, track.stop.mock.calls.length]).toEqual([null, null, 1]);
});

test("the later of two concurrent requests wins", async () => {
  const [late, early, wanted] = [slow(), new Track(), new Track()];
  capture.answers = [late.answer, async () => wanted];
  const both = Promise.all([capture.choose("a"), capture.choose("b")]);
  await capture.choose("b");
  late.give(early);
  expect(await both).toEqual([wanted, wanted]);
  expect([capture.track, early.stop.mock.calls.length]).toEqual([wanted, 1]);
});

test("a remembered device that is gone is replaced by the default", async () => {
  const track = new Track();
  capture.answers = [() => Promise.reject(refusal("missing")), async () => track];
  expect(await capture.choose("gone")).toBe(track);
  expect([capture.asked, capture.error]).toEqual([["gone", ""], null]);
});

test.each([
  ["denied", "denied"],
  ["missing", "none"],
  ["busy", "busy"],
  ["?", "failed"],
])("%s is explained as %s", async (reason, trouble) => {
  capture.answers = [() => Promise.reject(refusal(reason))];
  expect(await capture.open()).toBeNull();
  expect(capture.error).toBe(trouble);
});

test("a track that ends is reported as lost", async () => {
  const track = new Track();
  capture.answers = [async () => track];
  await capture.open();
  track.dispatchEvent(new Event("ended"));
  expect([capture.track, capture.error]).toEqual([null, "none"]);
});

test("reopen reacquires the same muted device", async () => {
  vi.useFakeTimers();
  const [first, second] = [new Track(), new Track()];
  const taken: unknown[] = [];
  capture.onreplaced = (track) => taken.push(track);
  capture.answers = [async () => first, async () => second];
  await capture.open();
  first.muted = true;
  first.dispatchEvent(new Event("mute"));
  await vi.advanceTimersByTimeAsync(4_000);
  expect([capture.silenced, capture.asked]).toEqual([true, [""]]);
  await capture.reopen();
  expect([capture.silenced, capture.asked, taken, capture.track, first.stop.mock.calls.length]).toEqual([
    false,
    ["", "chosen"],
    [second],
    second,
    1,
  ]);
  vi.useRealTimers();
});
