import { MS, RATE, type Frame } from "./audio.js";

/** How fast the shortest transit time is forgotten: ten times the drift of a poor sound card's clock. */
const DRIFT = 0.001;
/** Audio that is later than this is dropped, unless all audio has been for `LASTING`. */
const MAX_LATENESS = 400 * MS;
const LASTING = 500 * MS;
/** No delay is added for stalls that are longer. */
const MAX_JITTER = 300 * MS;
const INITIAL_JITTER = 20 * MS;
/** Seconds with audio for which the jitter is remembered. */
const MEMORY = 20;
const MARGIN = 10 * MS;

/** Measures how late a slot's packets arrive, and derives the delay that hides it. Times are in samples. */
export class Arrivals {
  #source: number | undefined;
  /** The last timestamp, without wrapping around. */
  #timestamp = 0;
  #arrivedAt = 0;
  /** The shortest recent transit time, which includes the offset between the two clocks. */
  #floor = Infinity;
  #lateSince: number | undefined;
  /** The highest lateness of each second, the current one last. */
  #peaks = [INITIAL_JITTER, INITIAL_JITTER];
  #secondBegan = -Infinity;
  #jitter = INITIAL_JITTER;

  /** How long after its earliest possible arrival a frame should play. */
  get delay(): number {
    return this.#jitter + MARGIN;
  }

  /** Returns when the frame would have arrived without jitter, or undefined if it is too late to play. */
  observe({ timestamp, source }: Frame, now: number): number | undefined {
    this.#timestamp += (timestamp - this.#timestamp) | 0;
    const transit = now - this.#timestamp;
    const isLasting = now - (this.#lateSince ?? now) >= LASTING;
    if (source !== this.#source || isLasting) this.#floor = transit;
    this.#floor = Math.min(transit, this.#floor + (now - this.#arrivedAt) * DRIFT);
    this.#source = source;
    this.#arrivedAt = now;
    const lateness = transit - this.#floor;
    this.#record(lateness, now);
    const isTooLate = lateness > MAX_LATENESS;
    this.#lateSince = isTooLate ? (this.#lateSince ?? now) : undefined;
    return isTooLate ? undefined : now - lateness;
  }

  /**
   * The jitter is the second highest peak, so that one short stall adds no delay afterwards. The second after a long
   * stall does not count either, because TCP is in slow start (RFC 5681, section 3.1).
   */
  #record(lateness: number, now: number): void {
    if (now - this.#secondBegan >= RATE) {
      this.#secondBegan = now;
      this.#peaks = [...this.#peaks.slice(1 - MEMORY), 0];
    } else if (lateness <= this.#peaks.at(-1)!) return;
    this.#peaks[this.#peaks.length - 1] = lateness;
    const bearable = this.#peaks.filter((peak, i, peaks) => Math.max(peak, peaks[i - 1] ?? 0) <= MAX_JITTER);
    this.#jitter = bearable.sort((a, b) => b - a)[1] ?? INITIAL_JITTER;
  }
}
