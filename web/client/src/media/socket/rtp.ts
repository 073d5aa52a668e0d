/** The part of RTP (RFC 3550, section 5.1) that the server and this client send each other. */
import type { Bytes } from "../../encryption/crypto/bytes.js";

export const PAYLOAD_TYPE = 111;
/** The ID of the audio level extension (RFC 6464), which is the only one offered. */
export const LEVEL_ID = 1;
/** The level of silence, in dB below full scale. */
export const SILENCE = 127;

const FIXED_HEADER = 12;
const VERSION = 0x80;
const HAS_EXTENSION = 0x10;
const MARKER = 0x80;
/** RFC 8285, section 4.2. */
const ONE_BYTE_PROFILE = 0xbede;

export interface Packet {
  readonly ssrc: number;
  readonly sequence: number;
  readonly timestamp: number;
  readonly marker: boolean;
  /** In dB below full scale. */
  readonly level: number | undefined;
  /** The speakers. Only the server sends them. */
  readonly csrcs: readonly number[];
  readonly payload: Bytes;
}

export function writePacket({ ssrc, sequence, timestamp, marker, level, payload }: Packet): Bytes {
  const bytes = new Uint8Array(FIXED_HEADER + 8 + payload.length);
  const view = new DataView(bytes.buffer);
  view.setUint8(0, VERSION | HAS_EXTENSION);
  view.setUint8(1, PAYLOAD_TYPE | (marker ? MARKER : 0));
  view.setUint16(2, sequence);
  view.setUint32(4, timestamp);
  view.setUint32(8, ssrc);
  view.setUint16(12, ONE_BYTE_PROFILE);
  view.setUint16(14, 1);
  view.setUint8(16, LEVEL_ID << 4);
  view.setUint8(17, level ?? SILENCE);
  bytes.set(payload, FIXED_HEADER + 8);
  return bytes;
}

/** Returns undefined if the packet is truncated. The payload is not copied. */
export function readPacket(bytes: Bytes): Packet | undefined {
  if (bytes.length < FIXED_HEADER) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const count = bytes[0]! & 0x0f;
  const extension = FIXED_HEADER + 4 * count;
  const isExtended = (bytes[0]! & HAS_EXTENSION) !== 0;
  if (bytes.length < extension + (isExtended ? 4 : 0)) return undefined;
  const payload = isExtended ? extension + 4 + 4 * view.getUint16(extension + 2) : extension;
  if (bytes.length < payload) return undefined;
  const hasLevel = payload > extension + 4 && bytes[extension + 4] === LEVEL_ID << 4;
  return {
    ssrc: view.getUint32(8),
    sequence: view.getUint16(2),
    timestamp: view.getUint32(4),
    marker: (bytes[1]! & MARKER) !== 0,
    level: hasLevel ? bytes[extension + 5]! & SILENCE : undefined,
    csrcs: Array.from({ length: count }, (_, i) => view.getUint32(FIXED_HEADER + 4 * i)),
    payload: bytes.subarray(payload),
  };
}
