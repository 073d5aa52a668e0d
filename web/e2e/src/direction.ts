import { Bottleneck, UNSHAPED } from "./bottleneck.ts";

/** IPv4 and UDP header bytes, which count toward the link's rate. */
const HEADERS = 28;

/** TCP segment size in bytes. */
export const SEGMENT = 1400;

/** A packet in flight. */
interface Travelling {
  arrival: number;
  deliver: () => void;
}

/** The packets in flight in one direction, in arrival order. */
export class Direction {
  private readonly travelling: Travelling[] = [];
  private timer: NodeJS.Timeout | undefined;
  bottleneck = new Bottleneck(UNSHAPED);

  /** Returns false if the packet is lost or dropped. */
  send(bytes: number, deliver: () => void): boolean {
    const arrival = this.bottleneck.arrival(performance.now(), bytes + HEADERS);
    if (arrival === undefined) return false;
    // Never reorder, even with jitter or after the conditions change.
    this.travelling.push({ arrival: Math.max(arrival, this.travelling.at(-1)?.arrival ?? 0), deliver });
    this.timer ??= this.wait();
    return true;
  }

  get isFull(): boolean {
    return this.bottleneck.isFull(performance.now());
  }

  stop(): void {
    clearTimeout(this.timer);
    this.travelling.length = 0;
  }

  private wait(): NodeJS.Timeout {
    return setTimeout(() => this.arrive(), Math.max(0, this.travelling[0]!.arrival - performance.now()));
  }

  private arrive(): void {
    const now = performance.now();
    while (this.travelling.length > 0 && this.travelling[0]!.arrival <= now) this.travelling.shift()!.deliver();
    this.timer = this.travelling.length > 0 ? this.wait() : undefined;
  }
}
