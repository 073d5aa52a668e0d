import { describe, expect, it } from "vitest";
import { PostLog } from "../src/messaging/post-log.js";
import type { TimelinePost } from "../src/messaging/timeline.js";

export function post(seq: number, change = seq): TimelinePost {
  return {
    conversation: "c",
    seq,
    change,
    from: { id: "u", name: "U" },
    time: seq,
    kind: "text",
    text: `p${seq}.${change}`,
    key: `${seq}`,
    status: "sent",
  };
}
const range = (from: number, to: number) => Array.from({ length: to - from + 1 }, (_, i) => post(from + i));
const seqs = (log: PostLog) => log.posts.map(({ seq }) => seq);

function shown(from: number, to: number, live = true): PostLog {
  const log = new PostLog();
  log.show(range(from, to), { older: from > 1, live });
  return log;
}

describe("PostLog", () => {
  it("reorders messages and reports each once", () => {
    const log = shown(1, 2);
    expect(log.receive(post(4))).toEqual([]);
    expect([seqs(log), log.hasGap]).toEqual([[1, 2], true]);
    expect(log.receive(post(3)).map(({ seq }) => seq)).toEqual([3, 4]);
    expect(log.receive(post(4))).toEqual([]);
    expect([seqs(log), log.hasGap]).toEqual([[1, 2, 3, 4], false]);
  });

  it("applies a change once, and ignores older ones", () => {
    const log = shown(1, 3);
    log.receive(post(2, 9));
    log.receive(post(2, 7));
    expect(log.posts.map(({ text }) => text)).toEqual(["p1.1", "p2.9", "p3.3"]);
  });

  it("buffers messages until the first load", () => {
    const log = new PostLog();
    log.receive(post(4));
    log.receive(post(2));
    expect(log.show(range(1, 3), { older: false, live: true }).map(({ seq }) => seq)).toEqual([4]);
    expect(seqs(log)).toEqual([1, 2, 3, 4]);
  });

  it("applies changes that arrived during a load", () => {
    const log = new PostLog();
    log.receive(post(2, 9));
    log.show(range(1, 3), { older: false, live: true });
    expect(log.posts.map(({ text }) => text)).toEqual(["p1.1", "p2.9", "p3.3"]);
  });

  it("skips a gap that cannot be filled", () => {
    const log = shown(1, 2);
    log.receive(post(9));
    expect(log.skipGap().map(({ seq }) => seq)).toEqual([9]);
    expect(seqs(log)).toEqual([1, 2, 9]);
  });

  it("evicts the newest while scrolling back, and the oldest at the end", () => {
    const log = shown(601, 1000);
    log.prepend(range(551, 600), true);
    expect([log.posts.length, log.last, log.live]).toEqual([400, 950, false]);
    expect(log.receive(post(1001))).toEqual([]);
    log.append(range(951, 1000), true);
    expect([log.posts.at(-1)!.seq, log.live]).toEqual([1001, true]);
    expect(log.trim()).toBe(true);
    expect([seqs(log)[0], log.posts.length, log.hasOlder]).toEqual([802, 200, true]);
  });
});
