import type { User } from "../core/protocol.js";

/** How long a typing indicator lasts, and the minimum interval between notifications, in milliseconds. */
const INDICATOR_DURATION = 5_000;
const NOTIFY_INTERVAL = 3_000;

/** Typing indicators. */
export class Typing {
  readonly #changed: () => void;
  readonly #timers = new Map<string, ReturnType<typeof setTimeout>>();
  #users: readonly User[] = [];
  #notifiedAt = -Infinity;

  constructor(changed: () => void) {
    this.#changed = changed;
  }

  get users(): readonly User[] {
    return this.#users;
  }

  add(user: User): void {
    clearTimeout(this.#timers.get(user.id));
    this.#timers.set(
      user.id,
      setTimeout(() => this.remove(user.id), INDICATOR_DURATION),
    );
    if (this.#users.some(({ id }) => id === user.id)) return;
    this.#users = [...this.#users, user];
    this.#changed();
  }

  remove(id: string): void {
    if (!this.#timers.has(id)) return;
    clearTimeout(this.#timers.get(id));
    this.#timers.delete(id);
    this.#users = this.#users.filter((user) => user.id !== id);
    this.#changed();
  }

  /** Resets the throttle after a message is sent. */
  resetThrottle(): void {
    this.#notifiedAt = -Infinity;
  }

  /** Returns whether the throttle allows a typing notification now. */
  shouldNotify(): boolean {
    const now = performance.now();
    if (now - this.#notifiedAt < NOTIFY_INTERVAL) return false;
    this.#notifiedAt = now;
    return true;
  }

  close(): void {
    for (const timer of this.#timers.values()) clearTimeout(timer);
    this.#timers.clear();
    this.#users = [];
  }
}
