import type { RoomSettingsEvent } from "@hubbub/client";

const minute = 60_000;
/** Browsers throttle timers in hidden pages to once a minute at worst. */
const checkIntervalMs = 5_000;
const activityEvents = ["pointermove", "pointerdown", "keydown", "wheel", "touchstart"] as const;

export interface IdleOptions {
  /** The room's idle policy, if known. */
  readonly settings: () => Pick<RoomSettingsEvent, "idle" | "idleRoom"> | undefined;
  /** Whether the user counts as active without input. */
  readonly isActive: () => boolean;
  /** Called one minute before the timeout. `to` is the idle room, or empty. */
  readonly onWarning: (to: string) => void;
  readonly onIdle: (to: string) => void;
}

/** Enforces the room's idle timeout. Only the client can do so, since it sees pointer and keyboard input. */
export class IdleMonitor {
  /** Non-null while the "still there?" prompt is shown: the idle room, or empty to leave voice. */
  asking = $state<string | null>(null);
  readonly #options: IdleOptions;
  readonly #timer: ReturnType<typeof setInterval>;
  readonly #onActivity = () => this.markActive();
  #lastActivity = Date.now();
  #askedAt = 0;

  constructor(options: IdleOptions) {
    this.#options = options;
    this.#timer = setInterval(() => this.#check(), checkIntervalMs);
    for (const type of activityEvents)
      window.addEventListener(type, this.#onActivity, { capture: true, passive: true });
  }

  /** Records activity. */
  markActive(): void {
    this.#lastActivity = Date.now();
    this.asking = null;
  }

  close(): void {
    clearInterval(this.#timer);
    for (const type of activityEvents) window.removeEventListener(type, this.#onActivity, { capture: true });
    this.asking = null;
  }

  #check(): void {
    const { idle = 0, idleRoom = "" } = this.#options.settings() ?? {};
    if (idle === 0 || this.#options.isActive()) return this.markActive();
    const now = Date.now();
    if (this.asking !== null) {
      // The computer was asleep, so restart the one-minute prompt.
      if (now - this.#askedAt > 3 * minute) return this.#ask(idleRoom, now);
      if (now - this.#askedAt < minute) return;
      this.markActive(); // leaving is asynchronous
      this.#options.onIdle(idleRoom);
    } else if (now - this.#lastActivity >= (idle - 1) * minute) this.#ask(idleRoom, now);
  }

  #ask(to: string, now: number): void {
    this.asking = to;
    this.#askedAt = now;
    this.#options.onWarning(to);
  }
}
