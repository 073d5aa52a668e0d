import type { Audio, Frame } from "./audio.js";
import { JitterBuffer, type PlayoutCounters } from "./jitter-buffer.js";

/** Samples rendered at a time. */
export const BLOCK = 128;
/** The share of a change of gain that one block makes, which avoids clicks. */
const SMOOTHING = 0.2;
/** The amplitude above which peaks are rounded off. */
const KNEE = 0.8;

export type Gains = readonly [left: number, right: number];

interface Slot {
  readonly buffer: JitterBuffer;
  wanted: Gains;
  readonly gains: [left: number, right: number];
}

/** Mixes the slots of a connection, each with its own jitter buffer and gains. Its clock is the audio it renders. */
export class Mixer {
  readonly #slots = new Map<string, Slot>();
  readonly #voice: Audio = { left: new Float32Array(BLOCK), right: new Float32Array(BLOCK) };
  #now = 0;

  push(mid: string, frame: Frame): void {
    this.#slot(mid).buffer.push(frame, this.#now);
  }

  /** A slot is silent until it has gains. */
  setGains(mid: string, gains: Gains): void {
    this.#slot(mid).wanted = gains;
  }

  /** Overwrites `BLOCK` samples of two separate channels. */
  render({ left, right }: Audio): void {
    left.fill(0);
    right.fill(0);
    for (const slot of this.#slots.values()) {
      const { gains, wanted } = slot;
      if (slot.buffer.read(this.#voice, this.#now)) {
        gains[0] = add(left, this.#voice.left, gains[0], wanted[0]);
        gains[1] = add(right, this.#voice.right, gains[1], wanted[1]);
      } else {
        gains[0] = wanted[0];
        gains[1] = wanted[1];
      }
    }
    limit(left);
    limit(right);
    this.#now += BLOCK;
  }

  counters(): PlayoutCounters {
    const total: PlayoutCounters = { played: 0, concealed: 0 };
    for (const slot of this.#slots.values()) {
      total.played += slot.buffer.counters.played;
      total.concealed += slot.buffer.counters.concealed;
    }
    return total;
  }

  #slot(mid: string): Slot {
    let slot = this.#slots.get(mid);
    if (!slot) {
      slot = { buffer: new JitterBuffer(), wanted: [0, 0], gains: [0, 0] };
      this.#slots.set(mid, slot);
    }
    return slot;
  }
}

/** Adds a channel while its gain moves toward `wanted`, and returns the gain that it has reached. */
function add(to: Float32Array, samples: Float32Array, gain: number, wanted: number): number {
  const reached = Math.abs(wanted - gain) < 0.01 ? wanted : gain + (wanted - gain) * SMOOTHING;
  const step = (reached - gain) / BLOCK;
  for (let i = 0; i < BLOCK; i++) to[i]! += samples[i]! * (gain + step * i);
  return reached;
}

function limit(samples: Float32Array): void {
  for (let i = 0; i < BLOCK; i++) {
    const excess = Math.abs(samples[i]!) - KNEE;
    if (excess > 0) samples[i] = Math.sign(samples[i]!) * (KNEE + (1 - KNEE) * Math.tanh(excess / (1 - KNEE)));
  }
}
