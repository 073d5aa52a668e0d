/** The messages between the page and the encryption worker. */
import type { Source } from "../../core/protocol.js";
import type { Bytes } from "../crypto/bytes.js";

/** A member who may send under an epoch. */
export interface Sender {
  /** The member ID, to which the frame counters belong. */
  readonly id: string;
  /** What slots call them: the participant ID in a room, the user ID in a voice whisper. */
  readonly name: string;
}

export interface EpochSecret {
  readonly number: number;
  readonly secret: Bytes;
  /** By index, with null for ourselves and for those who have left. Absent in a call, which has one other sender. */
  readonly senders?: readonly (Sender | null)[];
}

/** All keys of a room, call or voice whisper. Each update replaces the previous one. */
export interface FrameKeys {
  /** The epochs to decrypt, oldest first. */
  readonly epochs: readonly EpochSecret[];
  /** The participant ID of each CSRC, or null if it is ambiguous. */
  readonly csrcs?: Readonly<Record<number, string | null>>;
  /** The epoch to encrypt with, and our index in it. Without one, outgoing frames are dropped. */
  readonly sending?: { readonly epoch: number; readonly index: number };
}

export interface KeySink {
  setKeys(keys: FrameKeys): void;
}

/** Without `keys`, the context is discarded. */
export interface KeysMessage {
  readonly context: number;
  readonly keys?: FrameKeys;
}

/** Who the server says is in a slot. */
export interface Occupant {
  /** See `Sender.name`. */
  readonly sender: string;
  readonly source: string | null;
}

/** Without `occupant`, the slot is free. */
export interface SlotMessage {
  readonly slot: number;
  readonly occupant?: Occupant;
}

/** Stands in for an RTCRtpSender or RTCRtpReceiver where there is no WebRTC. It exchanges `PortFrame`s with the worker. */
export interface FramePort {
  readonly port: MessagePort;
}

/** An Opus packet, which is all of its buffer. It returns transformed, with any other properties unchanged. */
export interface PortFrame {
  readonly payload: Bytes;
  readonly csrcs: readonly number[];
}

export interface PortMessage extends FramePort {
  readonly options: TransformOptions;
}

/** `payloadTypes`: outgoing frames have a payload type, without which RED cannot be told from Opus. */
export type WorkerMessage = "ready" | "payloadTypes";

/** The options of an `RTCRtpScriptTransform`. */
export type TransformOptions =
  | { readonly context: number; readonly send: Source }
  | {
      readonly context: number;
      readonly receive: "audio" | "video";
      readonly connection: number;
      readonly slot: number;
    };
