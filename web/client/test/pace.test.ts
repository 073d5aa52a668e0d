import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { Pace, MAX_CHUNK_SIZE, type ConnectionStats } from "../src/messaging/pace.js";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Rate in bytes per millisecond, and round-trip time in milliseconds. */
interface Conditions {
  rate: number;
  roundTrip: number;
}

/**
 * Simulates an uplink shared by a call and an upload. Audio queues behind the uploaded bytes. The round-trip time is
 * reported every two seconds.
 */
class Uplink {
  /** When the queue will be empty. */
  #free = 0;
  #reading: ConnectionStats;
  readonly waited: number[] = [];
  inCall = true;
  sent = 0;
  readonly chunks: number[] = [];

  constructor(readonly conditions: Conditions) {
    this.#reading = { roundTrip: conditions.roundTrip };
    let ticks = 0;
    setInterval(() => {
      const waiting = Math.max(0, this.#free - performance.now());
      this.waited.push(waiting);
      if (++ticks % 40 === 0) this.#reading = { roundTrip: conditions.roundTrip + waiting };
    }, 50);
  }

  readonly stats = () => (this.inCall ? Promise.resolve(this.#reading) : undefined);

  readonly send = async (most: number): Promise<number> => {
    const bytes = Math.floor(most); // like Blob.slice
    const { rate, roundTrip } = this.conditions;
    this.#free = Math.max(this.#free, performance.now()) + bytes / rate;
    await new Promise((resolve) => setTimeout(resolve, this.#free - performance.now() + roundTrip));
    this.sent += bytes;
    this.chunks.push(bytes);
    return bytes;
  };
}

/** Uploads for a minute, optionally several files concurrently. */
async function sendFor(uplink: Uplink, ms: number, files = 3): Promise<void> {
  const pace = new Pace(uplink.stats);
  const end = performance.now() + ms;
  const { signal } = new AbortController();
  for (let i = 0; i < files; i++) {
    void (async () => {
      while (performance.now() < end) await pace.piece(10 << 20, signal, uplink.send);
    })();
  }
  await vi.advanceTimersByTimeAsync(ms);
}

const share = (all: readonly number[], below: number) => all.filter((ms) => ms <= below).length / all.length;

describe("an upload during a call", () => {
  it.each([
    ["a slow link", { rate: 1_000 / 8, roundTrip: 40 }, 0.5],
    ["a 5 Mbit/s link", { rate: 5_000 / 8, roundTrip: 30 }, 0.6],
  ])("gives audio priority on %s, and uses most of the remaining bandwidth", async (_, conditions, least) => {
    const uplink = new Uplink(conditions);
    await sendFor(uplink, 60_000);
    expect(Math.max(...uplink.waited)).toBeLessThan(500);
    expect(share(uplink.waited, 200)).toBeGreaterThan(0.9);
    expect(uplink.sent / 60_000 / conditions.rate).toBeGreaterThan(least);
  });

  it("is barely slower when there is bandwidth for both", async () => {
    const uplink = new Uplink({ rate: 100_000 / 8, roundTrip: 20 });
    await sendFor(uplink, 60_000);
    expect(uplink.sent / 60_000 / uplink.conditions.rate).toBeGreaterThan(0.7);
    expect(share(uplink.waited, 200)).toBeGreaterThan(0.8);
  });

  it("pauses when the server reports packet loss", async () => {
    let reading: ConnectionStats = { roundTrip: 20, lossUp: 0 };
    const pace = new Pace(async () => reading);
    const { signal } = new AbortController();
    let sent = 0;
    const sentWithin = async (ms: number, lossUp: number) => {
      const before = sent;
      for (const end = performance.now() + ms; performance.now() < end;) {
        reading = { roundTrip: 20, lossUp };
        await vi.advanceTimersByTimeAsync(2_000);
      }
      return sent - before;
    };
    const rate = 500;
    void (async () => {
      for (;;) {
        await pace.piece(10 << 20, signal, async (most) => {
          await new Promise((resolve) => setTimeout(resolve, most / rate));
          sent += most;
          return most;
        });
      }
    })();
    expect(await sentWithin(20_000, 0)).toBeGreaterThan(0.9 * 20_000 * rate);
    await sentWithin(10_000, 0.1);
    expect(await sentWithin(20_000, 0.1)).toBeLessThan(0.3 * 20_000 * rate);
    await sentWithin(20_000, 0);
    expect(await sentWithin(20_000, 0)).toBeGreaterThan(0.9 * 20_000 * rate);
  });

  it("is paced only once a call starts", async () => {
    const uplink = new Uplink({ rate: 1_000 / 8, roundTrip: 40 });
    uplink.inCall = false;
    const pace = new Pace(uplink.stats);
    const { signal } = new AbortController();
    let ended = false;
    void pace.piece(100 << 20, signal, async (most, early) => {
      expect(most).toBe(MAX_CHUNK_SIZE);
      early.addEventListener("abort", () => (ended = true));
      return most;
    });
    await vi.advanceTimersByTimeAsync(0);
    uplink.inCall = true;
    pace.begin();
    expect(ended).toBe(true);
    // The server accepts at most a thousand chunks per file.
    void pace.piece(100 << 20, signal, uplink.send);
    void pace.piece(1 << 20, signal, uplink.send);
    await vi.advanceTimersByTimeAsync(5_000);
    expect(uplink.chunks).toEqual([Math.ceil((100 << 20) / 900), expect.any(Number)]);
  });
});
