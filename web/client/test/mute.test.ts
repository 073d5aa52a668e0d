import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { Mute } from "../src/media/mute.js";

let sent: boolean[];
let changes: boolean[];
let replies: { resolve: () => void; reject: (e: Error) => void }[];
let delay: number;

function mute(muted: boolean, atServer = muted): Mute {
  return new Mute(muted, atServer, {
    send: (value) => {
      sent.push(value);
      return new Promise<void>((resolve, reject) => replies.push({ resolve, reject }));
    },
    delay: () => delay,
    changed: (value) => changes.push(value),
  });
}

async function reply(error?: Error): Promise<void> {
  const next = replies.shift();
  if (error) next?.reject(error);
  else next?.resolve();
  await vi.advanceTimersByTimeAsync(0);
}

beforeEach(() => {
  vi.useFakeTimers();
  sent = [];
  changes = [];
  replies = [];
  delay = 300;
});

afterEach(() => void vi.useRealTimers());

describe("Mute", () => {
  it("applies immediately and is sent to the server", async () => {
    const m = mute(false);
    const done = m.set(true);
    expect([m.muted, changes, sent]).toEqual([true, [true], [true]]);
    await reply();
    await done;
  });

  it("sends one change at a time, ending with the latest", async () => {
    const m = mute(true);
    const done = m.set(false);
    void m.set(true);
    void m.set(false);
    void m.set(true);
    expect(sent).toEqual([false]);
    await reply();
    expect(sent).toEqual([false, true]);
    await reply();
    await done;
    expect(m.muted).toBe(true);
  });

  it("shows a withheld microphone as muted, and keeps the user's choice for afterwards", async () => {
    const m = mute(false);
    m.withhold(true);
    await reply();
    m.receive(true);
    await vi.advanceTimersByTimeAsync(10 * delay);
    expect([m.muted, sent, changes]).toEqual([false, [true], []]);
    m.withhold(false);
    await reply();
    expect(sent).toEqual([true, false]);
  });

  it("stays muted after a withheld time in which a host has muted", async () => {
    const m = mute(false);
    m.withhold(true);
    await reply();
    m.receiveHostMute();
    m.withhold(false);
    await vi.advanceTimersByTimeAsync(10 * delay);
    expect([m.muted, sent, changes]).toEqual([true, [true], [true]]);
  });

  it("may miss a host's mute until the server knows that it is no longer withheld", async () => {
    const m = mute(false);
    const seen = [m.mayMissHostMute];
    m.withhold(true);
    await reply();
    m.withhold(false);
    seen.push(m.mayMissHostMute);
    await reply();
    expect([...seen, m.mayMissHostMute]).toEqual([false, true, false]);
  });

  it("stays muted after a withheld time in which the user has muted", async () => {
    const m = mute(false);
    m.withhold(true);
    await reply();
    void m.set(true);
    await reply();
    m.withhold(false);
    await vi.advanceTimersByTimeAsync(10 * delay);
    expect([m.muted, sent.includes(false)]).toEqual([true, false]);
  });

  it("does not flap on late notifications", async () => {
    const m = mute(true);
    const done = m.set(false);
    m.receive(true); // stale
    await reply();
    await done;
    m.receive(true);
    m.receive(false);
    await vi.advanceTimersByTimeAsync(1_000);
    expect(changes).toEqual([false]);
  });

  it("unmutes despite a notification of the previous change", async () => {
    const m = mute(false);
    const muted = m.set(true);
    await reply();
    await muted;
    await vi.advanceTimersByTimeAsync(200);
    const opened = m.set(false);
    await vi.advanceTimersByTimeAsync(200);
    expect(changes).toEqual([true, false]);
    await reply();
    await opened;
    await vi.advanceTimersByTimeAsync(1_000);
    expect([m.muted, changes, sent]).toEqual([false, [true, false], [true, false]]);
  });

  it("stays unmuted in a large room, where notifications are delayed longer", async () => {
    delay = 3_000;
    const m = mute(false);
    for (const muted of [true, false]) {
      const done = m.set(muted);
      await reply();
      await done;
    }
    await vi.advanceTimersByTimeAsync(400);
    m.receive(true);
    await vi.advanceTimersByTimeAsync(1_000);
    m.receive(false);
    await vi.advanceTimersByTimeAsync(5_000);
    expect([m.muted, changes, sent]).toEqual([false, [true, false], [true, false]]);
  });

  it("applies a host's mute", () => {
    const m = mute(false);
    m.receive(true);
    expect([m.muted, changes, sent]).toEqual([true, [true], []]);
  });

  it("applies a host's mute that arrives between our changes", async () => {
    const m = mute(true);
    void m.set(false);
    await reply();
    m.receive(true);
    await vi.advanceTimersByTimeAsync(1_000);
    expect(m.muted).toBe(true);
  });

  it("is never unmuted by the server", () => {
    const m = mute(true);
    m.receive(false);
    expect([m.muted, changes, sent]).toEqual([true, [], [true]]);
  });

  it("reverts to muted when the server refuses to unmute", async () => {
    const m = mute(true);
    const done = m.set(false);
    const checked = expect(done).rejects.toThrow("no");
    await reply(new Error("no"));
    await checked;
    expect([m.muted, changes]).toEqual([true, [false, true]]);
  });

  it("stays muted when the request fails", async () => {
    const m = mute(false);
    const checked = expect(m.set(true)).rejects.toThrow("away");
    await reply(new Error("away"));
    await checked;
    expect(m.muted).toBe(true);
  });
});
