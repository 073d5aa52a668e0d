import { RATE, type Audio } from "./audio.js";
import { BLOCK } from "./mixer.js";

/** Samples of the previous block that interpolation needs. */
const HISTORY = 3;

/** Converts rendered blocks to an output's sample rate by cubic interpolation. It is meant for 44.1 kHz and above. */
export class Resampler {
  readonly #step: number;
  readonly #render: (block: Audio) => void;
  readonly #left = new Float32Array(HISTORY + BLOCK);
  readonly #right = new Float32Array(HISTORY + BLOCK);
  readonly #block: Audio = { left: this.#left.subarray(HISTORY), right: this.#right.subarray(HISTORY) };
  #position = BLOCK;

  constructor(rate: number, render: (block: Audio) => void) {
    this.#step = RATE / rate;
    this.#render = render;
  }

  render(output: Audio): void {
    for (let i = 0; i < output.left.length; i++) {
      if (this.#position >= BLOCK) this.#refill();
      output.left[i] = interpolate(this.#left, this.#position);
      output.right[i] = interpolate(this.#right, this.#position);
      this.#position += this.#step;
    }
  }

  #refill(): void {
    this.#left.copyWithin(0, BLOCK);
    this.#right.copyWithin(0, BLOCK);
    this.#render(this.#block);
    this.#position -= BLOCK;
  }
}

/** A Catmull-Rom spline between the second and third sample from `position`. */
function interpolate(samples: Float32Array, position: number): number {
  const at = Math.floor(position);
  const t = position - at;
  const a = samples[at]!;
  const b = samples[at + 1]!;
  const c = samples[at + 2]!;
  const d = samples[at + 3]!;
  return b + 0.5 * t * (c - a + t * (2 * a - 5 * b + 4 * c - d + t * (3 * (b - c) + d - a)));
}
