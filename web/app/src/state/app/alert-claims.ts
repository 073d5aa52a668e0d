import { output } from "../../audio/output";
import { hasAttention } from "./attention";
import { openTabChannel } from "./tab-channel";

interface Claim {
  readonly key: string;
  readonly rank: number;
}

/** Milliseconds for which another tab's claim counts. A hidden tab may reconnect much later than the others. */
const rememberedMs = 5 * 60_000;
/** The rank of a tab that has alerted already. */
const settled = Infinity;

/** Lets one of the browser's tabs alert the user of an event that all of them receive. */
export class AlertClaims {
  readonly #channel = openTabChannel("hubbub.alerts");
  /** The highest rank of the other tabs, by key. */
  readonly #others = new Map<string, number>();

  constructor() {
    this.#channel?.addEventListener("message", ({ data }: MessageEvent<Claim>) => this.#remember(data));
  }

  /** Takes the event without waiting. False if it has been taken already. */
  take(key: string): boolean {
    this.#channel?.postMessage({ key, rank: settled } satisfies Claim);
    return this.#others.get(key) !== settled;
  }

  /** Resolves to whether this tab is the one to alert, after the others have had `waitMs` to claim the event. */
  async claim(key: string, waitMs: number): Promise<boolean> {
    if (hasAttention()) return this.take(key);
    // A page that has never played may not be allowed to. Chance decides between equals.
    const rank = (output.hasRun ? 2 : 0) + (document.hidden ? 0 : 1) + Math.random();
    this.#channel?.postMessage({ key, rank } satisfies Claim);
    await new Promise((resolve) => setTimeout(resolve, waitMs));
    return rank > (this.#others.get(key) ?? -1) && this.take(key);
  }

  /** Records that another device has alerted. */
  concede(key: string): void {
    this.#remember({ key, rank: settled });
  }

  #remember({ key, rank }: Claim): void {
    const before = this.#others.get(key);
    if (before === undefined) setTimeout(() => this.#others.delete(key), rememberedMs);
    this.#others.set(key, Math.max(rank, before ?? rank));
  }
}
