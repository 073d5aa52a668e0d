import type { Source } from "../../core/protocol.js";
import { compare, concat, type Bytes } from "../crypto/bytes.js";
import type { FrameKeys } from "./messages.js";
import { joinOpus, parseOpus, singleFrameToc } from "./opus-packet.js";
import { joinRed, parseRed, type RedBlock } from "./red.js";
import { ReplayWindow } from "./replay-window.js";
import { decodeHeader, SFrameKey } from "./sframe.js";

/** The top byte of a key ID. */
const SOURCES: Record<Source, number> = { microphone: 0, screen_audio: 1, camera: 2, screen: 3 };
const FIRST_VIDEO = SOURCES.camera;
/** An unknown epoch at most this far ahead of our newest is assumed to be on its way. */
const EPOCHS_AHEAD = 16;

/** A frame's key may still arrive. */
export const NO_KEY_YET = "no key yet";
/** Undefined: the frame must be dropped. */
export type Decrypted = Bytes | typeof NO_KEY_YET | undefined;

/** The next counter of each source. They never restart, so no commit can make a sender reuse a nonce. */
export type Counters = Partial<Record<Source, number>>;

interface EpochKeys {
  readonly secret: Bytes;
  /** By key ID, of which an epoch has at most 1,024. */
  readonly keys: Map<number, Promise<SFrameKey>>;
  /** By connection and key ID. Two connections carry the same frames during a handover. */
  readonly windows: Map<string, ReplayWindow>;
}

/** Encrypts and decrypts the Opus and VP8 frames of one room, call or voice whisper. Nothing passes unchanged. */
export class FrameCipher {
  readonly #counters: Counters;
  /** By the epoch's low byte. */
  #epochs = new Map<number, EpochKeys>();
  #newest: number | undefined;
  #sending: FrameKeys["sending"];

  constructor(counters: Counters) {
    this.#counters = counters;
  }

  setKeys({ epochs, sending }: FrameKeys): void {
    const before = this.#epochs;
    this.#epochs = new Map(
      epochs.map(({ number, secret }) => {
        const known = before.get(number % 256);
        return [
          number % 256,
          known && compare(known.secret, secret) === 0 ? known : { secret, keys: new Map(), windows: new Map() },
        ];
      }),
    );
    this.#newest = epochs.at(-1)?.number;
    this.#sending = sending;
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

  async decryptVideo(connection: number, frame: Bytes): Promise<Decrypted> {
    const clear = vp8Header(frame);
    const rest = clear && (await this.#decrypt(connection, "video", clear, frame.subarray(clear.length)));
    return clear && rest instanceof Uint8Array ? concat(clear, rest) : rest;
  }

  /** Decrypts a packet that the server may have padded or merged with the next. */
  async decryptOpus(connection: number, packet: Bytes): Promise<Decrypted> {
    const outer = parseOpus(packet);
    if (!outer) return undefined;
    // Checked first, so that the retry does not find an earlier part in the replay window.
    if (outer.frames.some((frame) => this.#isAhead(decodeHeader(frame)?.keyId))) return NO_KEY_YET;
    const parts = await Promise.all(
      outer.frames.map((frame) => this.#decrypt(connection, "audio", Uint8Array.of(outer.toc), frame)),
    );
    return parts.every((part) => part instanceof Uint8Array) ? joinOpus(parts) : undefined;
  }

  /** Decrypts each block, and omits the redundant ones that were received before. */
  async decryptRed(connection: number, payload: Bytes): Promise<Decrypted> {
    const blocks = parseRed(payload);
    const primary = blocks?.pop();
    const data = primary && (await this.decryptOpus(connection, primary.data));
    if (!blocks || !primary || !(data instanceof Uint8Array)) return data;
    const recovered: RedBlock[] = [];
    for (const block of blocks) {
      const older = await this.decryptOpus(connection, block.data);
      if (older instanceof Uint8Array) recovered.push({ ...block, data: older });
    }
    return joinRed([...recovered, { ...primary, data }]);
  }

  async #decrypt(connection: number, kind: "audio" | "video", metadata: Bytes, frame: Bytes): Promise<Decrypted> {
    const header = decodeHeader(frame);
    if (!header) return undefined;
    const source = Math.floor(header.keyId / 2 ** 16);
    if (source > SOURCES.screen || source >= FIRST_VIDEO !== (kind === "video")) return undefined;
    const epoch = this.#epochs.get(header.keyId % 256);
    if (!epoch) return this.#isAhead(header.keyId) ? NO_KEY_YET : undefined;
    const name = `${connection} ${header.keyId}`;
    if (epoch.windows.get(name)?.isNew(header.counter) === false) return undefined;
    const plaintext = await (await keyOf(epoch, header.keyId)).decrypt(header, metadata, frame);
    if (!plaintext) return undefined;
    const window = epoch.windows.get(name) ?? new ReplayWindow();
    epoch.windows.set(name, window);
    return window.accept(header.counter) ? plaintext : undefined;
  }

  #isAhead(keyId: number | undefined): boolean {
    if (keyId === undefined || this.#epochs.has(keyId % 256)) return false;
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
