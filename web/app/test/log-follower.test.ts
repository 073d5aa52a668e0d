import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { LogFollower } from "../src/captions/log-follower";

const line = 20;

beforeEach(() => {
  vi.useFakeTimers();
  vi.stubGlobal("getComputedStyle", () => ({ lineHeight: `${line}px` }));
  vi.stubGlobal(
    "ResizeObserver",
    class {
      observe = vi.fn();
    },
  );
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

/** A log of three lines. */
function setUp() {
  let content = 0;
  const log = Object.assign(new EventTarget(), {
    children: [] as object[],
    clientWidth: 300,
    clientHeight: 3 * line,
    scrollHeight: 3 * line,
    scrollTop: 0,
    getBoundingClientRect: () => ({ top: 0 }),
  });
  const follower = new LogFollower(log as unknown as HTMLElement);
  return {
    add: (lines: number) => {
      const top = content;
      log.children.push({ getBoundingClientRect: () => ({ top: top - log.scrollTop }) });
      log.scrollHeight = Math.max((content += lines * line), log.clientHeight);
      follower.update();
    },
    scrollTo: (first: number) => {
      log.scrollTop = first * line;
      log.dispatchEvent(new Event("scroll"));
    },
    /** The first visible line after some time. */
    after: (ms: number) => {
      log.dispatchEvent(new Event("scroll"));
      vi.advanceTimersByTime(ms);
      return log.scrollTop / line;
    },
  };
}

test("a long caption is shown from its start, and the next one does not skip its rest", () => {
  const { add, after } = setUp();
  add(2);
  add(2);
  expect(after(0)).toBe(1);
  add(5);
  expect([after(0), after(1200)]).toEqual([4, 5]);
  add(1);
  expect([after(0), after(1200), after(1200), vi.getTimerCount()]).toEqual([5, 6, 7, 0]);
});

test("scrolling back stops it until the user returns to the end", () => {
  const { add, after, scrollTo } = setUp();
  add(2);
  add(6);
  scrollTo(0);
  add(1);
  expect(after(10_000)).toBe(0);
  scrollTo(6);
  add(1);
  expect(after(0)).toBe(7);
});
