/** What `Media` exchanges with its room. */
import type { NegotiateResult, Slot } from "../core/protocol.js";
import type { AudioReceiver, Connection, Offer } from "./transport/connection.js";
import type { MediaProblem, MediaState } from "./room-options.js";
import type { Transports } from "./transports.js";

/** The media params of `join`: a new connection's offer, or the request for the one that the server holds. */
export type JoinMedia = Offer | { keepMedia: boolean };

/** A connection whose offer awaits an answer. */
export interface Prepared {
  readonly peer: Connection;
  readonly description: Offer;
}

export interface Answered {
  answer?: string;
  /** The connection was negotiated before the join, so it has its answer already. */
  keptMedia?: boolean;
  room?: { participants: readonly { csrc: number }[] };
  slots: readonly Slot[];
}

export interface MediaHandlers {
  transports: Transports;
  negotiate: (offer: Offer & { ahead?: boolean }) => Promise<NegotiateResult>;
  /** Rejoins the current room with another connection. */
  join: (media: JoinMedia) => Promise<Answered>;
  /** Resolves with the `Link` when signaling is connected. */
  ready: () => Promise<unknown>;
  /** Also called when only the transport has changed. */
  state: (state: MediaState, problem: MediaProblem | undefined) => void;
  slots: (slots: readonly Slot[]) => void;
  playbackBlocked: (blocked: boolean) => void;
  /** The audio receivers changed. */
  receivers: (receivers: ReadonlyMap<string, AudioReceiver>) => void;
  /** The video receivers changed. */
  videoReceivers: (receivers: ReadonlyMap<string, RTCRtpReceiver>) => void;
  /** 0..2 */
  volume: (participant: string, source: "microphone" | "screen_audio") => number;
  /** The stereo position of a voice, from -1 to 1. */
  pan?: (participant: string) => number;
}
