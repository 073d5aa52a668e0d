import { expect, test, vi } from "vitest";
import { Playback } from "../src/recordings/playback.svelte";
import type { MultitrackPlayer } from "../src/recordings/multitrack-player.svelte";

const recording = (id: string) => ({
  id,
  timeline: undefined,
  seq: 1,
  talk: { play: vi.fn(), close: vi.fn() } as unknown as MultitrackPlayer,
});

test("one recording plays at a time, and the other keeps its position", () => {
  const playback = new Playback();
  const [first, second] = [recording("a"), recording("b")];
  playback.play(first);
  playback.play(first);
  expect(first.talk.close).not.toHaveBeenCalled();
  playback.play(second);
  expect(first.talk.close).toHaveBeenCalledOnce();
  expect(playback.current).toBe(second);
  expect(playback.find("a")).toBe(first.talk);
});

test("a forgotten recording stops", () => {
  const playback = new Playback();
  const [first, second] = [recording("a"), recording("b")];
  playback.play(first);
  playback.play(second);
  playback.forget(({ id }) => id === "b");
  expect(second.talk.close).toHaveBeenCalledOnce();
  expect([playback.current, playback.find("b"), playback.find("a")]).toEqual([undefined, undefined, first.talk]);
});
