import { createSubscriber } from "svelte/reactivity";

export interface SlowModeRule {
  /** The seconds between a user's messages; 0 if slow mode is off. */
  readonly interval: number;
  /** Hosts do not wait. */
  readonly exempt: boolean;
}

const tickMs = 250;

/** When the user last wrote in a conversation. It outlives a `Chat`, as the timeline does. */
const lastSent = new WeakMap<object, number>();

/** Counts down to the user's next message. The server decides, and its refusal corrects the count. */
export class SlowMode {
  #changes = $state(0);
  readonly #rule: () => SlowModeRule | undefined;
  readonly #timeline: () => object | undefined;
  readonly #tick = createSubscriber((update) => {
    const timer = setInterval(update, tickMs);
    return () => clearInterval(timer);
  });

  constructor(rule: () => SlowModeRule | undefined, timeline: () => object | undefined) {
    this.#rule = rule;
    this.#timeline = timeline;
  }

  get interval(): number {
    return this.#rule()?.interval ?? 0;
  }

  /** Whether the user has to wait between messages. */
  get applies(): boolean {
    return this.interval > 0 && !this.#rule()?.exempt;
  }

  get secondsLeft(): number {
    void this.#changes;
    const timeline = this.#timeline();
    const sent = timeline && lastSent.get(timeline);
    if (!this.applies || sent === undefined) return 0;
    const left = Math.ceil((sent - Date.now()) / 1000 + this.interval);
    if (left > 0) this.#tick();
    return Math.max(0, left);
  }

  sent(): void {
    if (this.applies) this.#set(Date.now());
  }

  /** A message was not delivered. `retryAfter` is the server's wait in milliseconds, if it named one. */
  failed(retryAfter = 0): void {
    this.#set(retryAfter > 0 ? Date.now() + retryAfter - this.interval * 1000 : -Infinity);
  }

  #set(time: number): void {
    const timeline = this.#timeline();
    if (timeline) lastSent.set(timeline, time);
    this.#changes++;
  }
}
