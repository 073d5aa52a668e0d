import { sleep } from "../core/sleep.js";

/** Statistics of the connection that carries the call. */
export interface ConnectionStats {
  /** Round-trip time in milliseconds, if known. */
  readonly roundTrip: number | undefined;
  /** Fraction of upstream packets lost. */
  readonly lossUp?: number | undefined;
}

/** Maximum bytes per request. A proxy may buffer this much, and lose it on a disconnect. */
export const MAX_CHUNK_SIZE = 8 * 1024 * 1024;
/** The server accepts a little over 1,000 chunks per upload. */
const MAX_CHUNKS = 900;
/** Initial and minimum chunk size during a call. */
const MIN_CHUNK_SIZE = 16 * 1024;
/** Target chunk durations in milliseconds. On a slow link, audio queues behind a chunk. */
const MIN_DURATION = 100;
const INITIAL_DURATION = 200;
const MAX_DURATION = 1_000;
/** Additive increase per measurement once congestion has been seen. */
const GROWTH = 10;
/** Queuing delay in milliseconds that indicates congestion. */
const MAX_QUEUING_DELAY = 75;
const MAX_LOSS = 0.02;
/** Longest pause after a chunk, as a multiple of its duration. */
const MAX_PAUSE_RATIO = 4;
/** The same in milliseconds. */
const MAX_PAUSE = 2_000;

/**
 * Paces uploads during a call by sending small chunks sequentially. Under congestion chunks shrink and pauses are
 * inserted; otherwise chunks grow.
 */
export class Pace {
  readonly #stats: () => Promise<ConnectionStats> | undefined;
  #size = MIN_CHUNK_SIZE;
  #duration = INITIAL_DURATION;
  #pauseRatio = 0;
  #minRtt = Infinity;
  #wasCongested = false;
  #known: ConnectionStats | undefined;
  #last: Promise<unknown> = Promise.resolve();
  /** Aborted when a call starts during an unpaced request. */
  #unpaced = new AbortController();

  /** `stats` returns statistics during a call: the same object until the next measurement. */
  constructor(stats: () => Promise<ConnectionStats> | undefined) {
    this.#stats = stats;
  }

  /** Starts pacing. Requests in flight are cut short and continue in chunks. */
  begin(): void {
    this.#size = MIN_CHUNK_SIZE;
    this.#duration = INITIAL_DURATION;
    this.#pauseRatio = 0;
    this.#minRtt = Infinity;
    this.#wasCongested = false;
    this.#unpaced.abort();
    this.#unpaced = new AbortController();
  }

  /**
   * Schedules one chunk of an upload of `length` bytes. `send` receives the maximum size and a signal to stop early,
   * and returns the bytes sent.
   */
  async piece(
    length: number,
    signal: AbortSignal,
    send: (maxBytes: number, early: AbortSignal) => Promise<number>,
  ): Promise<void> {
    if (!this.#stats()) return void (await send(MAX_CHUNK_SIZE, this.#unpaced.signal));
    const sent = this.#last.then(() => this.#sendPaced(length, signal, send));
    // The pause delays only the next chunk.
    this.#last = sent.then(
      (took) => sleep(Math.min(MAX_PAUSE, took * this.#pauseRatio)),
      () => undefined,
    );
    await sent;
  }

  /** Returns the duration in milliseconds. */
  async #sendPaced(
    length: number,
    signal: AbortSignal,
    send: (maxBytes: number, early: AbortSignal) => Promise<number>,
  ): Promise<number> {
    const stats = await this.#stats();
    if (stats && stats !== this.#known) this.#adapt(stats);
    const maxBytes = Math.min(MAX_CHUNK_SIZE, Math.max(this.#size, Math.ceil(length / MAX_CHUNKS)));
    const began = performance.now();
    const bytes = await send(maxBytes, signal);
    const took = Math.max(1, performance.now() - began);
    // A short final chunk says little about throughput.
    if (bytes >= maxBytes)
      this.#size = Math.min(
        MAX_CHUNK_SIZE,
        Math.max(MIN_CHUNK_SIZE, Math.floor(maxBytes * Math.min(2, this.#duration / took))),
      );
    return took;
  }

  #adapt(stats: ConnectionStats): void {
    this.#known = stats;
    const { roundTrip, lossUp = 0 } = stats;
    this.#minRtt = Math.min(this.#minRtt, roundTrip ?? Infinity);
    const congested = lossUp > MAX_LOSS || (roundTrip !== undefined && roundTrip > this.#minRtt + MAX_QUEUING_DELAY);
    if (congested) {
      this.#wasCongested = true;
      this.#duration = Math.max(MIN_DURATION, this.#duration * 0.6);
      this.#pauseRatio = Math.min(MAX_PAUSE_RATIO, Math.max(0.5, this.#pauseRatio * 2));
    } else {
      this.#duration = Math.min(MAX_DURATION, this.#wasCongested ? this.#duration + GROWTH : this.#duration * 1.25);
      this.#pauseRatio = this.#pauseRatio > 0.5 ? this.#pauseRatio / 2 : 0;
    }
  }
}
