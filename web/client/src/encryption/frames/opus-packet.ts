/** Splits and joins Opus packets without decoding them (RFC 6716, section 3). */
import { concat, type Bytes } from "../crypto/bytes.js";

/** The low bits of the TOC byte, which give the frame count. */
const CODE = 0b11;
/** Flags of the second byte of a code 3 packet. */
const VARIABLE_SIZES = 0x80;
const HAS_PADDING = 0x40;
const TWO_BYTE_SIZE = 252;
const MAX_FRAMES = 48;

export interface OpusPacket {
  /** The TOC byte with a frame count code of 0. */
  readonly toc: number;
  readonly frames: readonly Bytes[];
}

/** Returns undefined if the packet is malformed. Padding is removed. */
export function parseOpus(packet: Bytes): OpusPacket | undefined {
  if (packet.length === 0) return undefined;
  const code = packet[0]! & CODE;
  let [at, end] = [1, packet.length];
  const next = () => (at < end ? packet[at++]! : NaN);
  const flags = code === 3 ? next() : code === 2 ? VARIABLE_SIZES | 2 : code + 1;
  const count = flags & 0x3f;
  if (count === 0 || count > MAX_FRAMES) return undefined;
  for (let more = (flags & HAS_PADDING) !== 0; more;) {
    const length = next();
    more = length === 255;
    end -= more ? 254 : length;
  }
  const sizes: number[] = [];
  while (sizes.length < count - 1) {
    const size = flags & VARIABLE_SIZES ? next() : (end - at) / count;
    sizes.push(flags & VARIABLE_SIZES && size >= TWO_BYTE_SIZE ? size + 4 * next() : size);
  }
  sizes.push(sizes.reduce((rest, size) => rest - size, end - at));
  if (!sizes.every((size) => Number.isInteger(size) && size >= 0)) return undefined;
  return { toc: packet[0]! & ~CODE, frames: sizes.map((size) => packet.subarray(at, (at += size))) };
}

/** Joins consecutive packets into one. If they cannot be joined, as after a change of mode, it returns the first. */
export function joinOpus(packets: readonly Bytes[]): Bytes {
  const first = packets[0]!;
  if (packets.length === 1) return first;
  const toc = first[0]! & ~CODE;
  const parsed = packets.map(parseOpus);
  const frames = parsed.flatMap((packet) => packet?.frames ?? []);
  if (parsed.some((packet) => packet?.toc !== toc) || frames.length > MAX_FRAMES) return first;
  const sizes = frames.slice(0, -1).flatMap(({ length }) => {
    const low = TWO_BYTE_SIZE + (length & 3);
    return length < TWO_BYTE_SIZE ? [length] : [low, (length - low) / 4];
  });
  return concat([toc | 3, VARIABLE_SIZES | frames.length], sizes, ...frames);
}

/** The configuration numbers of one frame of these milliseconds (section 3.1, table 2). */
const CONFIGURATIONS = new Map([
  [5, 17],
  [10, 0],
  [20, 1],
  [40, 2],
  [60, 3],
]);

/** Returns the TOC byte of a one-frame packet as long as this one, or undefined if Opus has none. */
export function singleFrameToc(packet: Bytes): number | undefined {
  const parsed = parseOpus(packet);
  if (!parsed) return undefined;
  if (parsed.frames.length === 1) return parsed.toc;
  const number = parsed.toc >> 3;
  const duration =
    number < 12 ? [10, 20, 40, 60][number & 3]! : number < 16 ? 10 << (number & 1) : 2.5 * 2 ** (number & 3);
  const configuration = CONFIGURATIONS.get(duration * parsed.frames.length);
  return configuration === undefined ? undefined : configuration << 3;
}
