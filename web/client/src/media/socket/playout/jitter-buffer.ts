import { Arrivals } from "./arrivals.js";
import { MS, type Audio, type Frame } from "./audio.js";
import { isQuiet, lastPeriod, shorten } from "./pitch.js";

/** Playback may be this far from its schedule. */
const TOLERANCE = 10 * MS;
/** Further behind, frames are shortened even if that can be heard. */
const HURRY = 60 * MS;
/** Further behind, frames are skipped. It exceeds the onset of speech that the server sends at once. */
const SKIP = 200 * MS;
/** Speech is shortened at most this often, which makes it up to a sixth faster. */
const SHORTEN_EVERY = 60 * MS;
const FADE_IN = 2.5 * MS;
const FADE_OUT = 60 * MS;
const MAX_FRAMES = 200;

/** Cumulative, in samples. */
export interface PlayoutCounters {
  played: number;
  /** Time spent waiting for late audio. */
  concealed: number;
}

interface Queued {
  readonly frame: Frame;
  readonly expectedAt: number;
}

/**
 * Plays one slot's frames, which arrive in order but at irregular times. Each is scheduled by its timestamp, a little
 * after it is expected. Playback that is ahead of the schedule repeats a pitch period and fades out; playback that is
 * behind leaves one out, or skips frames. That also follows the sender's clock. Times are in samples.
 */
export class JitterBuffer {
  readonly counters: PlayoutCounters = { played: 0, concealed: 0 };
  readonly #arrivals = new Arrivals();
  readonly #queue: Queued[] = [];
  #state: "silent" | "playing" | "concealing" = "silent";
  /** The frame or period that is being played. */
  #current: Audio | undefined;
  #position = 0;
  #gain = 0;
  #shortenedAt = -Infinity;
  /** The timestamp that continues the last frame, and when that frame ends. */
  #continuation: { timestamp: number; at: number } | undefined;

  /** The time by which audio is held back. */
  get delay(): number {
    return this.#arrivals.delay;
  }

  push(frame: Frame, now: number): void {
    const expectedAt = this.#arrivals.observe(frame, now);
    if (expectedAt === undefined || frame.left.length === 0) return;
    if (this.#queue.push({ frame, expectedAt }) > MAX_FRAMES) this.#queue.shift();
  }

  /** Overwrites `output` with the audio from `now` on. Returns false, and leaves it alone, if that is silent. */
  read(output: Audio, now: number): boolean {
    for (let i = 0; i < output.left.length; i++) {
      if (!this.#current || this.#position === this.#current.left.length) this.#advance(now + i);
      if (!this.#current) {
        if (i === 0) return false;
        output.left.fill(0, i);
        output.right.fill(0, i);
        break;
      }
      const step = this.#state === "playing" ? 1 / FADE_IN : -1 / FADE_OUT;
      this.#gain = Math.max(0, Math.min(1, this.#gain + step));
      output.left[i] = this.#current.left[this.#position]! * this.#gain;
      output.right[i] = this.#current.right[this.#position]! * this.#gain;
      this.#position++;
    }
    return true;
  }

  #advance(now: number): void {
    this.#position = 0;
    this.#skipLate(now);
    const next = this.#queue[0];
    const earliest = this.#state === "silent" ? 0 : -TOLERANCE;
    if (next && this.#behind(next, now) >= earliest) this.#play(next, now);
    else this.#conceal();
  }

  #behind({ expectedAt }: Queued, now: number): number {
    return now - expectedAt - this.delay;
  }

  #skipLate(now: number): void {
    if (this.#queue.length < 2 || this.#behind(this.#queue[0]!, now) <= SKIP) return;
    while (this.#queue.length > 1 && this.#behind(this.#queue[0]!, now) > TOLERANCE) this.#queue.shift();
    this.#gain = 0;
  }

  #play(next: Queued, now: number): void {
    const { frame } = next;
    const behind = this.#behind(next, now);
    this.#queue.shift();
    this.#state = "playing";
    this.#current = behind > TOLERANCE ? this.#shorten(frame, behind, now) : frame;
    // A pause in the timestamps is the sender's silence.
    const waited = frame.timestamp === this.#continuation?.timestamp ? now - this.#continuation.at : 0;
    const { length } = this.#current.left;
    this.counters.concealed += waited;
    this.counters.played += waited + length;
    this.#continuation = { timestamp: (frame.timestamp + frame.left.length) >>> 0, at: now + length };
  }

  #shorten(frame: Frame, behind: number, now: number): Audio {
    if (isQuiet(frame)) return shorten(frame, behind, true);
    if (now - this.#shortenedAt < SHORTEN_EVERY) return frame;
    const shorter = shorten(frame, behind, behind > HURRY);
    if (shorter !== frame) this.#shortenedAt = now;
    return shorter;
  }

  #conceal(): void {
    if (this.#state === "playing") this.#current = this.#current && lastPeriod(this.#current);
    else if (this.#gain === 0) this.#current = undefined;
    this.#state = this.#current ? "concealing" : "silent";
    if (!this.#current) this.#gain = 0;
  }
}
