/** Milliseconds without the server after which the user may have forgotten the room. Twice the default grace period. */
const LONG_ABSENCE = 60_000;
/** Milliseconds after the return in which work from before the absence may still complete. */
const AFTERMATH = 5_000;
const TICK = 1_000;

/** Detects that a page has been asleep, frozen or disconnected for long. */
export class AbsenceWatch {
  readonly #isConnected: () => boolean;
  readonly #absent: () => void;
  readonly #timer = setInterval(() => this.check(), TICK);
  // Date, not performance.now(): the latter stands still during sleep on some systems.
  #lastPresent = Date.now();
  #returningUntil = 0;

  constructor(isConnected: () => boolean, absent: () => void) {
    this.#isConnected = isConnected;
    this.#absent = absent;
  }

  /** Whether the page is still absent, or has only just returned. */
  get isReturning(): boolean {
    this.check();
    return Date.now() < this.#returningUntil;
  }

  /** Calls `absent` if it is due. After sleep, other timers may run before this one. */
  check(): void {
    const now = Date.now();
    const isAbsent = now - this.#lastPresent > LONG_ABSENCE;
    if (isAbsent || this.#isConnected()) this.#lastPresent = now;
    if (isAbsent || (now < this.#returningUntil && !this.#isConnected())) this.#returningUntil = now + AFTERMATH;
    if (isAbsent) this.#absent();
  }

  close(): void {
    clearInterval(this.#timer);
  }
}
