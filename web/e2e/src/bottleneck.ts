/** Network conditions for one direction of a link. */
export interface Conditions {
  /** Bits per second at the IP layer, or Infinity for no limit. */
  rate: number;
  /** Random packet loss, from 0 to 1. */
  loss: number;
  /** One-way delay in milliseconds. */
  delay: number;
  /** Largest random deviation from the delay, in milliseconds. */
  jitter?: number;
  /** Queue length in milliseconds of transmission time. Packets beyond it are dropped. */
  queue: number;
}

export const UNSHAPED: Conditions = { rate: Infinity, loss: 0, delay: 0, queue: Infinity };

/** Packet counters of a link. */
export interface Tally {
  passed: number;
  /** Lost at random. */
  lost: number;
  /** Dropped because the queue was full. */
  dropped: number;
}

/**
 * One direction of a link, modeled on Linux netem with `rate`, `loss`, `delay` and `limit`: random loss, then a
 * tail-drop queue, then transmission. Callers pass the current time in milliseconds.
 */
export class Bottleneck {
  readonly tally: Tally = { passed: 0, lost: 0, dropped: 0 };
  /** When the queue will be empty. */
  private free = 0;

  constructor(
    private readonly conditions: Conditions,
    private readonly random: () => number = Math.random,
  ) {}

  /** Whether a packet sent now would be dropped. */
  isFull(now: number): boolean {
    return this.free - now > this.conditions.queue;
  }

  /** Returns the arrival time of a packet sent now, or undefined if it is lost or dropped. */
  arrival(now: number, bytes: number): number | undefined {
    const { rate, loss, delay, jitter, queue } = this.conditions;
    if (this.random() < loss) {
      this.tally.lost++;
      return undefined;
    }
    const start = Math.max(now, this.free);
    if (start - now > queue) {
      this.tally.dropped++;
      return undefined;
    }
    this.tally.passed++;
    this.free = start + (8_000 * bytes) / rate;
    return this.free + delay + (jitter ? jitter * (2 * this.random() - 1) : 0);
  }
}
