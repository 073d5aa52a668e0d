/**
 * Restores the band above 8 kHz, which the 16 kHz noise model drops and without which speech sounds dull.
 *
 * Input 0 is the denoised signal and input 1 the raw microphone. The high band gets the gain that the model applied to
 * its own top band.
 */

declare const sampleRate: number;
declare function registerProcessor(name: string, processor: typeof Treble): void;
declare class AudioWorkletProcessor {}

/** The model's latency in samples, measured at 48 kHz. */
const MODEL_DELAY = 1530;
/** High-pass FIR length. Its group delay is half of that. */
const TAPS = 47;
const MIDDLE = (TAPS - 1) / 2;
const CUTOFF = 7_700;
/** Output-to-input power ratio below which the model found no speech. */
const SILENCE = 0.001;
/** Center frequency of the band in which the model's gain is measured. */
const REFERENCE_HZ = 5_500;
/** Averaging time of the band's power, in seconds. */
const WINDOW = 0.008;

/** Measures the power in a band of about one octave: the Audio EQ Cookbook's BPF with 0 dB peak gain and Q = 1.4. */
class Band {
  /** Power over the last WINDOW. */
  power = 0;
  readonly #step = 1 - Math.exp(-1 / (sampleRate * WINDOW));
  readonly #gain: number;
  readonly #a1: number;
  readonly #a2: number;
  #x1 = 0;
  #x2 = 0;
  #y1 = 0;
  #y2 = 0;

  constructor(frequency: number) {
    const angle = (2 * Math.PI * frequency) / sampleRate;
    const alpha = Math.sin(angle) / 2.8;
    this.#gain = alpha / (1 + alpha);
    this.#a1 = (2 * Math.cos(angle)) / (1 + alpha);
    this.#a2 = (alpha - 1) / (1 + alpha);
  }

  push(x: number): void {
    const y = this.#gain * (x - this.#x2) + this.#a1 * this.#y1 + this.#a2 * this.#y2;
    this.#x2 = this.#x1;
    this.#x1 = x;
    this.#y2 = this.#y1;
    this.#y1 = y;
    this.power += this.#step * (y * y - this.power);
  }
}

/** A linear-phase high-pass filter: a Hamming-windowed sinc. */
function highPass(): Float32Array {
  const cutoff = (2 * CUTOFF) / sampleRate;
  const taps = Float32Array.from({ length: TAPS }, (_, i) => {
    const x = Math.PI * cutoff * (i - MIDDLE);
    return -cutoff * (x === 0 ? 1 : Math.sin(x) / x) * (0.54 - 0.46 * Math.cos((2 * Math.PI * i) / (TAPS - 1)));
  });
  taps[MIDDLE]! += 1;
  return taps;
}

class Treble extends AudioWorkletProcessor {
  readonly #taps = highPass();
  /** Ring buffer of raw input. The length must be a power of two. */
  readonly #history = new Float32Array(2048);
  readonly #before = new Band(REFERENCE_HZ);
  readonly #after = new Band(REFERENCE_HZ);
  #at = 0;

  process([[cleaned], [raw]]: [Float32Array[], Float32Array[]], [[out]]: [Float32Array[]]): boolean {
    if (!cleaned || !raw || !out) return true;
    const [taps, history, before, after] = [this.#taps, this.#history, this.#before, this.#after];
    const mask = history.length - 1;
    let at = this.#at;
    for (let i = 0; i < out.length; i++, at++) {
      history[at & mask] = raw[i]!;
      before.push(history[(at - MODEL_DELAY) & mask]!);
      after.push(cleaned[i]!);
      const ratio = after.power / (before.power + 1e-12);
      let above = 0;
      if (ratio > SILENCE) {
        // The taps are symmetric.
        const newest = at - MODEL_DELAY + MIDDLE;
        const oldest = newest - TAPS + 1;
        above = taps[MIDDLE]! * history[(newest - MIDDLE) & mask]!;
        for (let tap = 0; tap < MIDDLE; tap++)
          above += taps[tap]! * (history[(newest - tap) & mask]! + history[(oldest + tap) & mask]!);
      }
      out[i] = cleaned[i]! + above * Math.min(1, Math.sqrt(ratio));
    }
    this.#at = at;
    return true;
  }
}

registerProcessor("hubbub-treble", Treble);
