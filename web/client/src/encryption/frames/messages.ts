/** The messages between the page and the encryption worker. */
import type { Source } from "../../core/protocol.js";
import type { Bytes } from "../crypto/bytes.js";

/** All keys of a room, call or voice whisper. Each update replaces the previous one. */
export interface FrameKeys {
  /** The epochs to decrypt, oldest first. */
  readonly epochs: readonly { readonly number: number; readonly secret: Bytes }[];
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

/** `payloadTypes`: outgoing frames have a payload type, without which RED cannot be told from Opus. */
export type WorkerMessage = "ready" | "payloadTypes";

/** The options of an `RTCRtpScriptTransform`. */
export type TransformOptions =
  | { readonly context: number; readonly send: Source }
  | { readonly context: number; readonly receive: "audio" | "video"; readonly connection: number };
