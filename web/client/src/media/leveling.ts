import type { Participant } from "../core/protocol.js";
import { isVolumeLocked } from "./transport/audio-element.js";
import { canBoostWithoutEcho, Leveler } from "./leveler.js";
import type { LevelingOptions } from "./room-options.js";

/** How many speakers' loudness is remembered. */
const MAX_SPEAKERS = 200;

/** A `Leveler` for each participant who has spoken. */
export class Leveling {
  except: LevelingOptions["except"];
  readonly #boost = canBoostWithoutEcho();
  /** There, even a cut would take every voice through Web Audio. */
  readonly #off = isVolumeLocked();
  /** By CSRC, oldest first. */
  readonly #levelers = new Map<number, Leveler>();

  /** Takes a reading of a voice's level. Returns whether its gain changed. */
  observe(csrc: number, decibels: number, now: number): boolean {
    if (this.#off) return false;
    let leveler = this.#levelers.get(csrc);
    if (!leveler) {
      const [oldest] = this.#levelers.keys();
      if (oldest !== undefined && this.#levelers.size >= MAX_SPEAKERS) this.#levelers.delete(oldest);
      this.#levelers.set(csrc, (leveler = new Leveler(this.#boost)));
    }
    return leveler.observe(decibels, now);
  }

  /** Linear. */
  gain(participant: Participant): number {
    if (this.except?.(participant)) {
      // What they send meanwhile says nothing about their voice.
      this.#levelers.delete(participant.csrc);
    }
    return this.#levelers.get(participant.csrc)?.gain ?? 1;
  }
}
