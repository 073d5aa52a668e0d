import { HubbubError } from "../core/errors.js";
import type { Caption, Participant } from "../core/protocol.js";
import { decode, encode, utf8, type Bytes } from "./crypto/bytes.js";
import { importAesKey, kdf, KEY_LENGTH, NONCE_LENGTH, openWithNonce, sealWithNonce } from "./crypto/primitives.js";
import type { RoomView } from "./key-agreement.js";
import type { Sending } from "./sending.js";

const PREFIX = "e2ee1:";
const EMPTY = new Uint8Array();
/** How many captions are remembered to recognize a repeat. */
const MAX_REMEMBERED = 20_000;

/** The keys of a call's captions, one for each direction. */
export interface CaptionKeys {
  readonly own: CryptoKey;
  readonly peer: CryptoKey;
}

/** `secret` and the indexes are those of the call's frames. */
export async function deriveCaptionKeys(secret: Bytes, index: number, peerIndex = 1 - index): Promise<CaptionKeys> {
  const keyOf = async (side: number) =>
    importAesKey(await kdf(secret, EMPTY, "call caption", KEY_LENGTH, Uint8Array.of(side)));
  return { own: await keyOf(index), peer: await keyOf(peerIndex) };
}

export interface CallCaptionsParts {
  sending: () => Sending;
  /** `speaker` is the ID of the participant whose key is `peer`. */
  keys: (speaker: string) => CaptionKeys | undefined | Promise<CaptionKeys | undefined>;
  room: () => RoomView;
}

/** Protects a call's captions exactly as its media: encrypted, plain, or neither sent nor shown. */
export class CallCaptions {
  readonly #parts: CallCaptionsParts;
  readonly #seen = new Set<string>();

  constructor(parts: CallCaptionsParts) {
    this.#parts = parts;
  }

  /** Rejects while the call sends nothing. */
  async seal(text: string): Promise<string> {
    const sending = this.#parts.sending();
    if (sending === "plaintext") return text;
    const keys = await this.#parts.keys(this.#parts.room().selfId);
    if (sending === "nothing" || !keys) throw new HubbubError(409, "conflict", "the call has no encryption keys");
    return PREFIX + encode(await sealWithNonce(keys.own, EMPTY, utf8(text)));
  }

  /** Returns undefined if the caption is forged, repeated, or protected otherwise than the call. */
  async open(caption: Caption): Promise<Caption | undefined> {
    const sending = this.#parts.sending();
    const isSealed = caption.text.startsWith(PREFIX);
    if (sending === "plaintext") return isSealed ? undefined : caption;
    const keys = await this.#parts.keys(caption.participant);
    if (sending === "nothing" || !keys || !isSealed) return undefined;
    const { selfId, participants } = this.#parts.room();
    const isOwn = caption.participant === selfId;
    const speaker = participants.find(({ id }) => id === caption.participant);
    const bytes = decode(caption.text.slice(PREFIX.length));
    const text = await openWithNonce(isOwn ? keys.own : keys.peer, EMPTY, bytes);
    if (!speaker || !text || this.#isRepeat(encode(bytes.slice(0, NONCE_LENGTH)))) return undefined;
    const user = userOf(speaker);
    return { ...caption, user, by: user, text: new TextDecoder().decode(text) };
  }

  #isRepeat(nonce: string): boolean {
    if (this.#seen.has(nonce)) return true;
    this.#seen.add(nonce);
    if (this.#seen.size > MAX_REMEMBERED) this.#seen.delete(this.#seen.values().next().value!);
    return false;
  }
}

function userOf({ user, name }: Participant): Caption["user"] {
  return { id: user, name };
}
