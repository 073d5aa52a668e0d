import type { Captured, Input } from "./worklet-messages.js";

/** Cuts a worklet's input into frames. */
export class Framer {
  readonly #input: Input;
  readonly #size: number;
  readonly #emit: (frame: Captured) => void;
  #frame: (Captured & { filled: number }) | undefined;

  constructor(input: Input, size: number, emit: (frame: Captured) => void) {
    this.#input = input;
    this.#size = size;
    this.#emit = emit;
  }

  /** `block` begins at sample `time`, and has no channels while nothing is connected. */
  add(block: readonly Float32Array[], time: number): void {
    // The rest of a frame must not wait for the next track.
    if (this.#frame?.channels !== block.length) this.#frame = undefined;
    const length = block[0]?.length ?? 0;
    for (let at = 0; at < length;) {
      const frame = (this.#frame ??= {
        input: this.#input,
        number: Math.floor((time + at) / this.#size),
        channels: block.length,
        samples: new Float32Array(block.length * this.#size),
        filled: 0,
      });
      const count = Math.min(length - at, this.#size - frame.filled);
      for (const [index, channel] of block.entries())
        frame.samples.set(channel.subarray(at, at + count), index * this.#size + frame.filled);
      at += count;
      frame.filled += count;
      if (frame.filled < this.#size) return;
      this.#frame = undefined;
      this.#emit(frame);
    }
  }
}
