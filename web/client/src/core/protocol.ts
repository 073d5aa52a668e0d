/** Protocol types. Objects, params and results are generated from the server code; see `wire.ts`. */

import type { Call as WireCall, Departure, Message as WireMessage, Methods, Participant } from "./wire.js";

export type * from "./wire.js";

/** The WebSocket subprotocol of version 1. */
export const SUBPROTOCOL = "hubbub.v1";

/** A message of a room's chat. */
export interface Message extends WireMessage {
  /**
   * Set in an end-to-end encrypted room unless the sender has authenticated `user.name`. `older`: their client cannot.
   * `failed`: the server gave another name than theirs, and `user.name` is "?".
   */
  readonly nameCheck?: "older" | "failed";
}

/** A call from one user to another. */
export interface Call extends WireCall {
  /** The call ended while the session was lost, as in a server restart. Nobody may have hung up. */
  readonly interrupted?: true;
}

export type Role = Participant["role"];
export type ParticipantState = Participant["state"];
export type LeaveReason = Departure["reason"];
export type Source = NonNullable<Methods["join"]["params"]["sources"]>[string];

/** A host's action on a participant. They can undo `mute`, but not `server_mute`. */
export type Moderation = Methods["moderate"]["params"]["action"];

export type CallMedia = Call["media"];
export type CallState = Call["state"];

/** WebSocket close codes. */
export const CloseCode = {
  Left: 1000,
  GoingAway: 1001,
  ReconnectElsewhere: 1012,
  /** Sent by the client: the connection is dead or was replaced. Does not leave the room. */
  Abandoned: 3000,
  /** Sent by the client on unload: the next page, if any, resumes the session immediately. */
  Reloading: 4000,
  Unauthorized: 4001,
  Removed: 4003,
  TooSlow: 4008,
  ProtocolError: 4009,
  Replaced: 4010,
  Flooding: 4029,
} as const;
