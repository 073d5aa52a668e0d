/** Runs an asynchronous step after each `request`, one at a time. Requests during a run cause one more run. */
export class Reconciler {
  readonly #step: () => Promise<void>;
  readonly #failed: (error: unknown) => void;
  #running: Promise<void> | undefined;
  #requested = false;
  #closed = false;

  constructor(step: () => Promise<void>, failed: (error: unknown) => void) {
    this.#step = step;
    this.#failed = failed;
  }

  request(): void {
    this.#requested = true;
    this.#running ??= this.#run();
  }

  /** Resolves when all requests so far have been handled. */
  async settled(): Promise<void> {
    await this.#running;
  }

  close(): void {
    this.#closed = true;
  }

  async #run(): Promise<void> {
    await undefined; // `#running` must be set before this can clear it
    while (this.#requested && !this.#closed) {
      this.#requested = false;
      await this.#step().catch(this.#failed);
    }
    this.#running = undefined;
  }
}
