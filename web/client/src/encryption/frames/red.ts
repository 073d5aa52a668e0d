/** Splits and joins the payload of redundant audio (RED, RFC 2198, section 3). */
import { concat, type Bytes } from "../crypto/bytes.js";

const MORE_BLOCKS = 0x80;
const HEADER_LENGTH = 4;

export interface RedBlock {
  readonly payloadType: number;
  /** How much older than the packet it is, in RTP clock units. */
  readonly offset: number;
  readonly data: Bytes;
}

/** Returns the blocks with the primary one last, or undefined if the payload is malformed. */
export function parseRed(payload: Bytes): RedBlock[] | undefined {
  let headers = 0;
  while (headers < payload.length && payload[headers]! & MORE_BLOCKS) headers += HEADER_LENGTH;
  if (headers >= payload.length) return undefined;
  const view = new DataView(payload.buffer, payload.byteOffset, payload.length);
  const blocks: RedBlock[] = [];
  let at = headers + 1;
  for (let i = 0; i < headers; i += HEADER_LENGTH) {
    const header = view.getUint32(i);
    blocks.push({
      payloadType: (header >>> 24) & 0x7f,
      offset: (header >>> 10) & 0x3fff,
      data: payload.subarray(at, (at += header & 0x3ff)),
    });
  }
  return at > payload.length
    ? undefined
    : [...blocks, { payloadType: payload[headers]!, offset: 0, data: payload.subarray(at) }];
}

/** Redundant blocks must be shorter than 1,024 bytes. */
export function joinRed(blocks: readonly RedBlock[]): Bytes {
  const headers = blocks.flatMap(({ payloadType, offset, data: { length } }, i) =>
    i === blocks.length - 1
      ? [payloadType]
      : [MORE_BLOCKS | payloadType, offset >> 6, ((offset << 2) | (length >> 8)) & 0xff, length & 0xff],
  );
  return concat(headers, ...blocks.map(({ data }) => data));
}
