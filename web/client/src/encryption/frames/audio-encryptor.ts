import { compare, type Bytes } from "../crypto/bytes.js";
import { joinRed, parseRed, type RedBlock } from "./red.js";

/** Frames kept for redundant blocks. Browsers repeat one by default. */
const HISTORY = 2;
/** Bytes of a RED payload. It leaves room for all headers within the MTU, and keeps blocks below RED's limit. */
const MAX_RED_SIZE = 1_024;

/**
 * Encrypts one sender's audio. A transform gets a RED payload whole (libwebrtc's `ChannelSend::SendData`), but the
 * server unwraps it, so each block must be an encrypted Opus packet. A redundant block repeats the ciphertext that was
 * sent before: receivers then accept either copy, and only one.
 */
export class AudioEncryptor {
  readonly #encrypt: (packet: Bytes) => Promise<Bytes | undefined>;
  /** Newest first. */
  #sent: { plain: Bytes; encrypted: Bytes }[] = [];
  /** A connection starts without RED. `mimeType` is no help: it may name the codec inside. */
  #opusType: number | undefined;

  constructor(encrypt: (packet: Bytes) => Promise<Bytes | undefined>) {
    this.#encrypt = encrypt;
  }

  /** Returns undefined if the frame must be dropped. Calls must not overlap. */
  async encrypt(payloadType: number | undefined, payload: Bytes): Promise<Bytes | undefined> {
    this.#opusType ??= payloadType;
    if (payloadType === this.#opusType) return this.#encryptOpus(payload);
    const blocks = parseRed(payload);
    const primary = blocks?.pop();
    if (!blocks || !primary || primary.payloadType !== this.#opusType) return undefined;
    const before = this.#sent;
    const data = await this.#encryptOpus(primary.data);
    if (!data) return undefined;
    const encrypted: RedBlock[] = [{ ...primary, data }];
    let size = data.length;
    for (const [age, block] of blocks.reverse().entries()) {
      const sent = before[age];
      if (!sent || compare(sent.plain, block.data) !== 0) break;
      if ((size += sent.encrypted.length) > MAX_RED_SIZE) break;
      encrypted.unshift({ ...block, data: sent.encrypted });
    }
    return joinRed(encrypted);
  }

  async #encryptOpus(packet: Bytes): Promise<Bytes | undefined> {
    const encrypted = await this.#encrypt(packet);
    // Copies, because writing a frame detaches its buffer.
    if (encrypted)
      this.#sent = [{ plain: packet.slice(), encrypted: encrypted.slice() }, ...this.#sent].slice(0, HISTORY);
    return encrypted;
  }
}
