import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { AutoHide } from "../src/calls/auto-hide.svelte";
import { StallDetector, stallTimeoutMs } from "../src/video/flow";
import { keepPlaying } from "../src/video/keep-playing";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test("a video waits, flows, stalls and resumes", () => {
  const watch = new StallDetector(stallTimeoutMs.camera);
  expect(watch.read(0, 0)).toBe("waiting");
  expect(watch.read(0, 60_000)).toBe("waiting");
  expect(watch.read(3, 60_250)).toBe("flowing");
  expect(watch.read(3, 62_000)).toBe("flowing");
  expect(watch.read(3, 63_000)).toBe("paused");
  expect(watch.read(4, 63_250)).toBe("flowing");
});

test("a hidden page does not count as a stall", () => {
  const watch = new StallDetector(stallTimeoutMs.camera);
  watch.read(10, 0);
  watch.skip();
  expect(watch.read(10, 60_000)).toBe("flowing");
  expect(watch.read(10, 63_000)).toBe("paused");
});

test("controls fade when nothing moves, and come back", () => {
  let held = false;
  const stillness = new AutoHide(() => held);
  stillness.show();
  vi.advanceTimersByTime(3_000);
  stillness.show();
  vi.advanceTimersByTime(3_000);
  expect(stillness.hidden).toBe(false);
  vi.advanceTimersByTime(1_000);
  expect(stillness.hidden).toBe(true);
  stillness.show();
  expect(stillness.hidden).toBe(false);
  held = true;
  vi.advanceTimersByTime(20_000);
  expect(stillness.hidden).toBe(false);
  held = false;
  vi.advanceTimersByTime(4_000);
  expect(stillness.hidden).toBe(true);
});

test("a tap toggles the controls", () => {
  const stillness = new AutoHide();
  stillness.show();
  stillness.tap();
  expect(stillness.hidden).toBe(true);
  stillness.tap();
  expect(stillness.hidden).toBe(false);
  stillness.stop();
  vi.advanceTimersByTime(10_000);
  expect(stillness.hidden).toBe(false);
});

test("a video resumes after a system interruption", () => {
  const [document, audioSession] = [new EventTarget(), Object.assign(new EventTarget(), { state: "active" })];
  vi.stubGlobal("document", document);
  vi.stubGlobal("navigator", { audioSession });
  const video = { paused: true, play: vi.fn(async () => void (video.paused = false)) };
  const stop = keepPlaying(video as unknown as HTMLVideoElement);
  const become = (state: string) => {
    audioSession.state = state;
    audioSession.dispatchEvent(new Event("statechange"));
  };
  const played = [video.paused];
  for (const again of [
    () => become("active"),
    () => document.dispatchEvent(new Event("visibilitychange")),
    () => document.dispatchEvent(new Event("click")),
  ]) {
    become("interrupted");
    video.paused = true;
    again();
    played.push(video.paused);
  }
  expect(played).toEqual([false, false, false, false]);
  stop();
  video.paused = true;
  document.dispatchEvent(new Event("click"));
  expect(video.paused).toBe(true);
  vi.unstubAllGlobals();
});
