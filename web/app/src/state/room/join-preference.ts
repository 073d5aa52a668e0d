import type { KeptMute, MuteMemory } from "@hubbub/client/internal/voice";
import type { Preferences } from "../app/preferences.svelte";
import type { Voice } from "./voice.svelte";

/** Keeps the mute of rooms in the preference that the lobby and the sidebar show for the next join. */
export class JoinPreference implements MuteMemory {
  readonly #preferences: Preferences;
  readonly #voice: () => Voice | undefined;
  #wasHeard = false;

  constructor(preferences: Preferences, voice: () => Voice | undefined) {
    this.#preferences = preferences;
    this.#voice = voice;
  }

  get kept(): KeptMute {
    if (this.#preferences.joinAs !== "talk") return "muted";
    return this.#wasHeard ? "unmuted" : "unset";
  }

  set kept(kept: KeptMute) {
    const voice = this.#voice();
    const isTemporary = voice?.pushing || voice?.heldBack;
    if (isTemporary) return;
    this.#wasHeard = kept === "unmuted";
    if (kept === "unmuted") this.#preferences.joinAs = "talk";
    else if (this.#preferences.joinAs === "talk") this.#preferences.joinAs = "muted";
  }
}
