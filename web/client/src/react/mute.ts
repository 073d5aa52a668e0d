import type { KeptMute, MuteMemory } from "../voice/kept-mute.js";

const KEY = "hubbub-react muted";
const STORED: Record<KeptMute, string> = { unset: "", unmuted: "no", muted: "yes", silenced: "silenced" };

/** Keeps the mute as long as the tab, also across a reload. */
export class TabMute implements MuteMemory {
  #kept: KeptMute = "unset";

  constructor() {
    try {
      const stored = sessionStorage.getItem(KEY);
      this.#kept = (Object.keys(STORED) as KeptMute[]).find((kept) => STORED[kept] === stored) ?? "unset";
    } catch {
      // There is no storage, or it is blocked.
    }
  }

  get kept(): KeptMute {
    return this.#kept;
  }

  set kept(kept: KeptMute) {
    this.#kept = kept;
    try {
      sessionStorage.setItem(KEY, STORED[kept]);
    } catch {
      // It then lasts as long as the provider.
    }
  }
}
