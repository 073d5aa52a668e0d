import type { Source } from "../../core/protocol.js";
import { compare, concat, encode, type Bytes } from "../crypto/bytes.js";
import type { EpochSecret, FrameKeys } from "./messages.js";
import { joinOpus, parseOpus, singleFrameToc } from "./opus-packet.js";
import { joinRed, parseRed, type RedBlock } from "./red.js";
import { ReplayWindows } from "./replay-window.js";
import { decodeHeader, SFrameKey, type Header } from "./sframe.js";
import { admit, type Origin } from "./slot-binding.js";

/** The top byte of a key ID. */
const SOURCES: Record<Source, number> = { microphone: 0, screen_audio: 1, camera: 2, screen: 3 };
const SOURCE_NAMES = Object.keys(SOURCES) as Source[];
const FIRST_VIDEO = SOURCES.camera;
/** An unknown epoch at most this far ahead of our newest is assumed to be on its way. */
const EPOCHS_AHEAD = 16;

/** A frame's key, or the assignment of its slot, may still arrive. */
export const NO_KEY_YET = "no key yet";
/** Undefined: the frame must be dropped. */
export type Decrypted = Bytes | typeof NO_KEY_YET | undefined;

/** The next counter of each source. They never restart, so no commit can make a sender reuse a nonce. */
export type Counters = Partial<Record<Source, number>>;

interface EpochKeys extends EpochSecret {
  /** By key ID, of which an epoch has at most 1,024. */
  readonly keys: Map<number, Promise<SFrameKey>>;
}

/** A received frame that may be decrypted. */
interface Admitted {
  readonly frame: Bytes;
  readonly header: Header;
  readonly epoch: EpochKeys;
  /** The name of its replay window. */
  readonly stream: string;
}

/** Encrypts and decrypts the Opus and VP8 frames of one room, call or voice whisper. Nothing passes unchanged. */
export class FrameCipher {
  readonly #counters: Counters;
  readonly #windows: ReplayWindows;
  #csrcs: FrameKeys["csrcs"];
  /** By the epoch's low byte. */
  #epochs = new Map<number, EpochKeys>();
  #newest: number | undefined;
  #sending: FrameKeys["sending"];

  /** A room and its voice whispers share both arguments. */
  constructor(counters: Counters, windows = new ReplayWindows()) {
    this.#windows = windows;
    this.#counters = counters;
  }

  setKeys({ epochs, sending, csrcs }: FrameKeys): void {
    const before = this.#epochs;
    this.#epochs = new Map(
      epochs.map((epoch) => {
        const known = before.get(epoch.number % 256);
        const keys = known && compare(known.secret, epoch.secret) === 0 ? known.keys : new Map();
        return [epoch.number % 256, { ...epoch, keys }];
      }),
    );
    this.#newest = epochs.at(-1)?.number;
    this.#sending = sending;
    this.#csrcs = csrcs;
  }

  /** Returns undefined if there is no key or the frame is malformed. */
  async encrypt(source: Source, frame: Bytes): Promise<Bytes | undefined> {
    const sending = this.#sending;
    const epoch = sending && this.#epochs.get(sending.epoch % 256);
    if (!epoch) return undefined;
    const isVideo = SOURCES[source] >= FIRST_VIDEO;
    const toc = isVideo ? undefined : singleFrameToc(frame);
    const clear = isVideo ? vp8Header(frame) : toc === undefined ? undefined : Uint8Array.of(toc);
    if (!clear) return undefined;
    const counter = this.#counters[source] ?? 0;
    this.#counters[source] = counter + 1;
    const key = await keyOf(epoch, (SOURCES[source] << 16) | (sending.index << 8) | (sending.epoch % 256));
    return concat(clear, await key.encrypt(counter, clear, isVideo ? frame.subarray(clear.length) : frame));
  }

  async decryptVideo(origin: Origin, frame: Bytes): Promise<Decrypted> {
    const clear = vp8Header(frame);
    const admitted = clear && this.#admit(origin, "video", frame.subarray(clear.length));
    if (!clear || typeof admitted !== "object") return admitted === NO_KEY_YET ? admitted : undefined;
    const rest = await this.#decrypt(origin, clear, admitted);
    return rest && concat(clear, rest);
  }

  /** Decrypts a packet that the server may have padded or merged with the next. */
  async decryptOpus(origin: Origin, packet: Bytes): Promise<Decrypted> {
    const outer = parseOpus(packet);
    if (!outer) return undefined;
    // Checked first, so that the retry does not find an earlier part in the replay window.
    const admitted = outer.frames.map((frame) => this.#admit(origin, "audio", frame));
    if (admitted.includes(NO_KEY_YET)) return NO_KEY_YET;
    if (!admitted.every((part) => typeof part === "object")) return undefined;
    const parts = await Promise.all(admitted.map((part) => this.#decrypt(origin, Uint8Array.of(outer.toc), part)));
    return parts.every((part) => part instanceof Uint8Array) ? joinOpus(parts) : undefined;
  }

  /** Decrypts each block, and omits the redundant ones that were received before. */
  async decryptRed(origin: Origin, payload: Bytes): Promise<Decrypted> {
    const blocks = parseRed(payload);
    const primary = blocks?.pop();
    const data = primary && (await this.decryptOpus(origin, primary.data));
    if (!blocks || !primary || !(data instanceof Uint8Array)) return data;
    const recovered: RedBlock[] = [];
    for (const block of blocks) {
      const older = await this.decryptOpus(origin, block.data);
      if (older instanceof Uint8Array) recovered.push({ ...block, data: older });
    }
    return joinRed([...recovered, { ...primary, data }]);
  }

  /** Checks the key ID, which decryption then authenticates, against the place where the frame arrived. */
  #admit(origin: Origin, kind: "audio" | "video", frame: Bytes): Admitted | typeof NO_KEY_YET | undefined {
    const header = decodeHeader(frame);
    const source = header && SOURCE_NAMES[Math.floor(header.keyId / 2 ** 16)];
    if (!source || SOURCES[source] >= FIRST_VIDEO !== (kind === "video")) return undefined;
    const epoch = this.#epochs.get(header.keyId % 256);
    if (!epoch) return this.#isAhead(header.keyId) ? NO_KEY_YET : undefined;
    const index = (header.keyId >> 8) & 0xff;
    const sender = epoch.senders?.[index];
    if (epoch.senders ? !sender : index === this.#sending?.index) return undefined;
    const verdict = admit(origin, sender?.name, source, this.#csrcs);
    if (verdict !== "accept") return verdict === "wait" ? NO_KEY_YET : undefined;
    return { frame, header, epoch, stream: `${sender?.id ?? `${encode(epoch.secret)} ${index}`} ${source}` };
  }

  async #decrypt({ connection }: Origin, metadata: Bytes, admitted: Admitted): Promise<Bytes | undefined> {
    const { frame, header, epoch, stream } = admitted;
    if (!this.#windows.isNew(stream, connection, header.counter)) return undefined;
    const plaintext = await (await keyOf(epoch, header.keyId)).decrypt(header, metadata, frame);
    return plaintext && this.#windows.accept(stream, connection, header.counter) ? plaintext : undefined;
  }

  #isAhead(keyId: number): boolean {
    return this.#newest === undefined || ((keyId - this.#newest) & 0xff) <= EPOCHS_AHEAD;
  }
}

function keyOf({ secret, keys }: EpochKeys, keyId: number): Promise<SFrameKey> {
  const key = keys.get(keyId) ?? SFrameKey.derive(secret, keyId);
  keys.set(keyId, key);
  return key;
}

export function isVp8KeyFrame(frame: Bytes): boolean {
  return (frame[0]! & 1) === 0;
}

/** The uncompressed part of a VP8 frame, which packetizers and the SFU read (RFC 6386, section 9.1). */
function vp8Header(frame: Bytes): Bytes | undefined {
  const length = isVp8KeyFrame(frame) ? 10 : 3;
  return frame.length < length ? undefined : frame.subarray(0, length);
}
