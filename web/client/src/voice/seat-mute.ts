import type { MuteMemory } from "./kept-mute.js";
import { restrictionOf } from "./restriction.js";
import type { SeatRoom } from "./types.js";

/**
 * Whether a seat's user means to be heard. Only the user turns that on, and every mute turns it off, whatever its cause.
 * So nothing that completes late, such as a permission prompt, can undo a mute.
 */
export class SeatMute {
  /** The user is unmuted, or will be once the room is joined and the microphone is open. */
  talks: boolean;
  /** The latest mute is a host's. */
  byHost = false;
  readonly #memory: MuteMemory;
  #room: SeatRoom | undefined;
  /** Set while the seat itself changes the room's mute state, which is no news to it. */
  #isApplying = false;
  #wasRestricted = false;

  constructor(talks: boolean, memory: MuteMemory) {
    this.talks = talks;
    this.#memory = memory;
  }

  /** Follows a room that was just joined. Returns the functions that stop it. */
  follow(room: SeatRoom, joinedMuted: boolean): (() => void)[] {
    this.#room = room;
    const wasMutedOnEntry = (room.muted && !joinedMuted) || room.publishing.afterAbsence;
    if (wasMutedOnEntry) this.silence();
    if (!this.talks) this.pause();
    this.#applyRestriction(room);
    room.onmute = (cause) => this.#requested(cause);
    return [
      () => (this.#room = undefined),
      room.on("muted", (muted) => this.#changed(room, muted)),
      room.on("participants", () => this.#applyRestriction(room)),
    ];
  }

  /** Records the user's choice. */
  choose(muted: boolean): void {
    this.talks = !muted;
    this.byHost = false;
    this.#memory.kept = muted ? "muted" : "unmuted";
  }

  /** Mutes for a cause other than the user, until they unmute. */
  silence(): void {
    if (this.talks && this.#memory.kept === "unmuted") this.#memory.kept = "silenced";
    this.talks = false;
    this.pause();
  }

  /** Shows the user as muted while they have no microphone yet. */
  pause(): void {
    if (this.#room?.muted === false) this.#apply(this.#room, true);
  }

  /** Unmutes if the user still means to be heard, and has a microphone now. */
  resume(): void {
    const room = this.#room;
    if (!this.talks || !room?.microphone) return;
    if (this.#memory.kept === "unset") this.#memory.kept = "unmuted";
    if (room.muted) this.#apply(room, false);
  }

  #apply(room: SeatRoom, muted: boolean): void {
    this.byHost = false;
    this.#isApplying = true;
    // The state changes synchronously. A lost request is repeated, and a refusal mutes.
    room.setMuted(muted).catch(() => undefined);
    this.#isApplying = false;
  }

  #requested(cause: "application" | "absence" | "host"): void {
    if (this.#isApplying || !this.#room) return;
    if (cause === "application") this.choose(true);
    else this.silence();
  }

  #changed(room: SeatRoom, muted: boolean): void {
    const isOutdated = muted !== room.muted; // an earlier listener has changed it again
    if (this.#isApplying || isOutdated) return;
    this.byHost = muted && this.talks && room.microphone !== null && !room.publishing.afterAbsence;
    if (muted) return this.silence();
    this.choose(false);
    this.#applyRestriction(room);
  }

  /** A promotion or the end of a server mute must not open the microphone, here or in the next room. */
  #applyRestriction(room: SeatRoom): void {
    const isRestricted = restrictionOf(room.self, "microphone") !== undefined;
    const wasLifted = this.#wasRestricted && !isRestricted;
    this.#wasRestricted = isRestricted;
    if (isRestricted) this.silence();
    else if (wasLifted && !this.talks && this.#memory.kept === "unset") this.#memory.kept = "silenced";
  }
}
