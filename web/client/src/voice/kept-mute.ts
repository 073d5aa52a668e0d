/** The mute state that outlasts a seat. */
export type KeptMute =
  /** The user has neither been heard nor muted. Rooms and calls open the microphone. */
  | "unset"
  /** The user was last heard. Rooms and calls open the microphone. */
  | "unmuted"
  /** The user has muted. Rooms and calls start muted. */
  | "muted"
  /**
   * Something else has closed an open microphone: a host, the listener role, an absence or a lost device. Rooms start
   * muted, so that a switch never unmutes. A call, which the user places or answers in order to talk, does not.
   */
  | "silenced";

/** Where a front end stores it. */
export interface MuteMemory {
  kept: KeptMute;
}

export function startsMuted(kept: KeptMute, place: "room" | "call"): boolean {
  return kept === "muted" || (kept === "silenced" && place === "room");
}
