import type { QuietHours } from "@hubbub/client";
import { isQuiet } from "../../text/quiet";

/** A repeated call within this window rings despite quiet hours. Must match the server. */
const repeatWindowMs = 3 * 60_000;

/** Applies the user's quiet hours to local sounds. */
export class QuietHoursPolicy {
  hours = $state.raw<QuietHours | null>(null);
  /** The status that silences everything. The server then refuses calls. */
  doNotDisturb = $state(false);
  readonly #silent = new Map<string, number>();

  get active(): boolean {
    return this.doNotDisturb || (this.hours !== null && isQuiet(this.hours, new Date()));
  }

  /** Whether a call should ring. Call once per call, since it records the attempt. */
  shouldRing(caller: string): boolean {
    if (!this.active) return true;
    const before = this.#silent.get(caller);
    this.#silent.set(caller, Date.now());
    return before !== undefined && Date.now() - before < repeatWindowMs;
  }
}
