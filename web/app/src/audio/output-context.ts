/** Milliseconds after which a sound that waits for the context to start is dropped. */
const STALE = 1_000;

/**
 * The AudioContext for the page's own sounds. WebKit starts a context only during capture or a user
 * gesture, and from then on lets it suspend and resume freely (`AudioContext::willBeginPlayback`).
 * Sounds arrive without a gesture, so they share one context that an earlier gesture has started.
 */
export class OutputContext {
  #context: AudioContext | undefined;
  #holders = 0;

  /** Starts the context in the first gestures, until it has run once. */
  unlockOnGesture(target: EventTarget): void {
    const unlocked = new AbortController();
    const unlock = () => {
      // Not every key is a gesture, and browsers log a warning when they refuse.
      if (navigator.userActivation?.isActive === false) return;
      const { context, release } = this.hold();
      void context
        .resume()
        .then(
          () => unlocked.abort(),
          () => {},
        )
        .finally(release);
    };
    for (const type of ["click", "keydown"])
      target.addEventListener(type, unlock, { capture: true, signal: unlocked.signal });
  }

  /** Without holders the context is suspended, since a running one costs CPU and battery. */
  hold(): { context: AudioContext; release: () => void } {
    const context = (this.#context ??= new AudioContext({ latencyHint: "interactive" }));
    let held = true;
    this.#holders++;
    const release = () => {
      if (!held) return;
      held = false;
      if (--this.#holders === 0) void context.suspend().catch(() => {});
    };
    return { context, release };
  }

  /**
   * Calls `schedule` once the context runs, and holds it until the returned source has ended. If it does
   * not start soon, nothing is scheduled: queued sounds would all play together at the next gesture.
   */
  async play(schedule: (context: AudioContext) => AudioScheduledSourceNode | undefined): Promise<void> {
    const { context, release } = this.hold();
    const running = await new Promise<boolean>((resolve) => {
      const timer = setTimeout(resolve, STALE, false);
      // Whatever `state` says: a suspend may be pending.
      void context
        .resume()
        .then(
          () => resolve(true),
          () => resolve(false),
        )
        .finally(() => clearTimeout(timer));
    });
    const last = running ? schedule(context) : undefined;
    if (last) last.addEventListener("ended", release);
    else release();
  }
}

/** One per document, as the permission to play is. */
export const output = new OutputContext();
