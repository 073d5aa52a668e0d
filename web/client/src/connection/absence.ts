/** Milliseconds without the server after which the user may have forgotten the room. Twice the default grace period. */
export const LONG_ABSENCE = 60_000;
const TICK = 1_000;

/** Detects that a page has been asleep, frozen or disconnected for long. */
export class AbsenceWatch {
  readonly #isConnected: () => boolean;
  readonly #absent: () => void;
  readonly #timer = setInterval(() => this.check(), TICK);
  // Date, not performance.now(): the latter stands still during sleep on some systems.
  #lastPresent = Date.now();
  #lastDetected = -Infinity;

  constructor(isConnected: () => boolean, absent: () => void) {
    this.#isConnected = isConnected;
    this.#absent = absent;
  }

  /** Whether a request that the user made at this Unix time is from before an absence. */
  outdates(requestedAt: number): boolean {
    this.check();
    return this.#lastDetected > requestedAt && Date.now() - requestedAt > LONG_ABSENCE;
  }

  /** Calls `absent` if it is due. After sleep, other timers may run before this one. */
  check(): void {
    const now = Date.now();
    const isAbsent = now - this.#lastPresent > LONG_ABSENCE;
    if (isAbsent || this.#isConnected()) this.#lastPresent = now;
    if (!isAbsent) return;
    this.#lastDetected = now;
    this.#absent();
  }

  close(): void {
    clearInterval(this.#timer);
  }
}
