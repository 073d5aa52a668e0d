/** About ten seconds of audio, or five of three simulcast layers. */
const SIZE = 512;

/** Remembers the recent counters of one key (RFC 9605, section 9.3). */
export class ReplayWindow {
  readonly #seen = new Float64Array(SIZE).fill(-1);
  #highest = -1;

  isNew(counter: number): boolean {
    return counter > this.#highest - SIZE && this.#seen[counter % SIZE] !== counter;
  }

  /** Records an authenticated counter, and returns whether it was new. */
  accept(counter: number): boolean {
    if (!this.isNew(counter)) return false;
    this.#seen[counter % SIZE] = counter;
    this.#highest = Math.max(this.#highest, counter);
    return true;
  }
}
