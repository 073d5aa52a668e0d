/** About ten seconds of audio, or five of three simulcast layers. */
const SIZE = 512;
/** Milliseconds within which a second connection may deliver a frame again, as both do during a handover. */
export const HANDOVER_OVERLAP = 2_000;
/** More than the four sources of all members of a full room. */
const MAX_WINDOWS = 1_024;

/** Remembers the recent counters of one sender's source (RFC 9605, section 9.3). */
class ReplayWindow {
  readonly #counters = new Float64Array(SIZE).fill(-1);
  /** The connection that delivered each counter first, and until when another may deliver it once more. */
  readonly #connections = new Uint32Array(SIZE);
  readonly #copyUntil = new Float64Array(SIZE);
  #highest = -1;

  isNew(connection: number, counter: number): boolean {
    const at = counter % SIZE;
    if (counter <= this.#highest - SIZE) return false;
    if (this.#counters[at] !== counter) return true;
    return this.#connections[at] !== connection && performance.now() < this.#copyUntil[at]!;
  }

  record(connection: number, counter: number): void {
    const at = counter % SIZE;
    this.#copyUntil[at] = this.#counters[at] === counter ? -Infinity : performance.now() + HANDOVER_OVERLAP;
    this.#counters[at] = counter;
    this.#connections[at] = connection;
    this.#highest = Math.max(this.#highest, counter);
  }
}

/**
 * The replay windows of a worker, by sender and source. Like the sender's counters, they span epochs, connections and
 * voice whispers, because the server can bring back each of those.
 */
export class ReplayWindows {
  /** Least recently used first. */
  readonly #windows = new Map<string, ReplayWindow>();

  isNew(stream: string, connection: number, counter: number): boolean {
    return this.#windows.get(stream)?.isNew(connection, counter) ?? true;
  }

  /** Records an authenticated counter, and returns whether it was new. */
  accept(stream: string, connection: number, counter: number): boolean {
    const window = this.#windows.get(stream) ?? new ReplayWindow();
    if (!window.isNew(connection, counter)) return false;
    window.record(connection, counter);
    this.#windows.delete(stream);
    this.#windows.set(stream, window);
    if (this.#windows.size > MAX_WINDOWS) this.#windows.delete(this.#windows.keys().next().value!);
    return true;
  }
}
