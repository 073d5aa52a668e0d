import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { IdleMonitor } from "../src/state/room/idle.svelte";

const minute = 60_000;
let here: boolean;
let settings: { room: string; idle: number; idleRoom: string } | undefined;
let told: string[];
let idle: IdleMonitor;

beforeEach(() => {
  vi.useFakeTimers();
  vi.stubGlobal("window", new EventTarget());
  [here, settings, told] = [false, { room: "tea", idle: 30, idleRoom: "garden" }, []];
  idle = new IdleMonitor({
    settings: () => settings,
    isActive: () => here,
    onWarning: (to) => told.push(`asked ${to}`),
    onIdle: (to) => told.push(`gone ${to}`),
  });
});
afterEach(() => {
  idle.close();
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

test("an idle user is prompted one minute before removal", () => {
  vi.advanceTimersByTime(28 * minute);
  expect(told).toEqual([]);
  vi.advanceTimersByTime(minute);
  expect([idle.asking, ...told]).toEqual(["garden", "asked garden"]);
  vi.advanceTimersByTime(minute);
  expect(told).toEqual(["asked garden", "gone garden"]);
});

test("input, speech or a room without an idle policy prevents removal", () => {
  vi.advanceTimersByTime(29 * minute);
  window.dispatchEvent(new Event("pointermove"));
  expect(idle.asking).toBeNull();
  vi.advanceTimersByTime(29 * minute);
  idle.markActive();
  vi.advanceTimersByTime(28 * minute);
  here = true;
  vi.advanceTimersByTime(5 * minute);
  here = false;
  vi.advanceTimersByTime(28 * minute);
  settings = undefined;
  vi.advanceTimersByTime(600 * minute);
  expect(told).toEqual(["asked garden", "asked garden"]);
});

test("the prompt restarts after system sleep", () => {
  vi.advanceTimersByTime(29 * minute);
  vi.setSystemTime(Date.now() + 600 * minute);
  vi.advanceTimersByTime(10_000);
  expect(told).toEqual(["asked garden", "asked garden"]);
});
