import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Placement } from "../src/media/placement.js";
import { OwnState } from "../src/own-state.js";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test("a remote press lasts while it is renewed, and ends without a release", () => {
  const state = new OwnState(() => Promise.reject(new Error("unexpected request")));
  const held: boolean[] = [];
  state.on("pushToTalk", (now) => held.push(now));
  for (let i = 0; i < 3; i++) {
    state.receive("remote_control", { action: "press", hold: 2000 });
    vi.advanceTimersByTime(1500);
  }
  expect(held).toEqual([true]);
  vi.advanceTimersByTime(500);
  state.receive("remote_control", { action: "release" });
  expect(held).toEqual([true, false]);
});

test("the remote whisper key tells a release from a lease that has run out", () => {
  const state = new OwnState(() => Promise.reject(new Error("unexpected request")));
  const changes: string[] = [];
  state.on("whisperKey", (change) => changes.push(change));
  state.receive("remote_control", { action: "whisper", hold: 2000 });
  state.receive("remote_control", { action: "release" });
  state.receive("remote_control", { action: "whisper", hold: 2000 });
  state.receive("remote_control", { action: "end_whisper" });
  state.receive("remote_control", { action: "whisper", hold: 2000 });
  vi.advanceTimersByTime(2000);
  expect(changes).toEqual(["pressed", "released", "pressed", "lost"]);
});

test("voices keep their stereo positions, and a newcomer takes a free one", () => {
  const placement = new Placement();
  const room = (...ids: string[]) => new Map(["me", ...ids].map((id) => [id, {}]));
  expect(placement.of("a", room("a"))).toBe(0);
  const [a, b, c] = ["a", "b", "c"].map((id) => placement.of(id, room("a", "b", "c")));
  expect(new Set([a, b, c]).size).toBe(3);
  expect(["d", "b", "c"].map((id) => placement.of(id, room("b", "c", "d")))).toEqual([a, b, c]);
});
