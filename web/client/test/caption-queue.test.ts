import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { CaptionQueue } from "../src/captions/caption-queue.js";
import { HubbubError } from "../src/core/errors.js";

const DISCONNECTED = new HubbubError(0, "disconnected", "connection lost");

function setUp(error?: HubbubError) {
  const link = { error };
  const received: string[] = [];
  const queue = new CaptionQueue(async (text) => {
    await new Promise((resolve) => setTimeout(resolve, 100));
    if (link.error) throw link.error;
    received.push(text);
  });
  const say = (text: string) => {
    queue.push(`${text}?`, text, true);
    queue.push(text, text, false);
  };
  return { queue, link, received, say };
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test("one caption is sent at a time, and stale partial ones are dropped", async () => {
  const { received, say } = setUp();
  for (const text of ["a", "b", "c"]) say(text);
  await vi.advanceTimersByTimeAsync(100);
  expect(received).toEqual(["a?"]);
  await vi.runAllTimersAsync();
  expect(received).toEqual(["a?", "a", "b", "c"]);
});

test.each([DISCONNECTED, new HubbubError(429, "rate_limited", "slow down")])(
  "final captions keep their order through $reason",
  async (error) => {
    const { link, received, say } = setUp(error);
    for (const text of ["a", "b"]) say(text);
    await vi.advanceTimersByTimeAsync(10_000);
    link.error = undefined;
    say("c");
    await vi.runAllTimersAsync();
    expect(received).toEqual(["a", "b", "c"]);
  },
);

test("captions that a long outage costs are marked once, even if nothing follows", async () => {
  const { link, received, say } = setUp(DISCONNECTED);
  for (const text of ["a", "b"]) say(text);
  await vi.advanceTimersByTimeAsync(60_000);
  link.error = undefined;
  await vi.runAllTimersAsync();
  expect(received).toEqual(["[…]"]);
});

test("a refused caption is marked before the next one", async () => {
  const { link, received, say } = setUp(new HubbubError(403, "forbidden", "muted"));
  say("a");
  await vi.runAllTimersAsync();
  link.error = undefined;
  say("b");
  await vi.runAllTimersAsync();
  expect(received).toEqual(["[…]", "b"]);
});

test("a closed queue stops trying", async () => {
  const { queue, link, received, say } = setUp(DISCONNECTED);
  say("a");
  await vi.advanceTimersByTimeAsync(750);
  queue.close();
  link.error = undefined;
  await vi.runAllTimersAsync();
  expect(received).toEqual([]);
});
