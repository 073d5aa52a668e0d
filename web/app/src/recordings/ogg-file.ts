/** Reads some bytes of a file. */
export type ReadRange = (offset: number, length: number) => Promise<Uint8Array>;

/** A page of an Ogg file (RFC 3533, section 6). The server lets no packet span two pages. */
export interface OggPage {
  /** The number of samples before its first packet. */
  readonly start: number;
  readonly packets: readonly Uint8Array[];
}

/** Where a page begins, and the number of samples up to its end. */
interface Landmark {
  readonly offset: number;
  readonly granule: number;
}

const headerSize = 27;
const capturePattern = [0x4f, 0x67, 0x67, 0x53, 0]; // "OggS", version 0
/** Bytes in one request. The largest page fits. */
const blockSize = 1 << 16;
/** Within this many samples, read sequentially instead of bisecting. */
const near = 5 * 48_000;

const isPage = (bytes: Uint8Array, at: number) =>
  at + headerSize <= bytes.length && capturePattern.every((byte, i) => bytes[at + i] === byte);
const granuleOf = (bytes: Uint8Array, at: number) =>
  Number(new DataView(bytes.buffer, bytes.byteOffset).getBigUint64(at + 6, true));

/** A track of a recording, read from any position without loading what is before it. */
export class OggFile {
  readonly #read: ReadRange;
  readonly #size: number;
  /** Pages seen so far, by offset: one for each second that was read. */
  readonly #landmarks = new Map<number, Landmark>();

  constructor(read: ReadRange, size: number) {
    this.#read = read;
    this.#size = size;
  }

  /** Yields the audio pages from the one that contains a sample on. Throws when the file is damaged. */
  async *pagesFrom(sample: number): AsyncGenerator<OggPage> {
    let { offset, granule: start } = await this.#before(sample);
    while (offset < this.#size) {
      const block = await this.#block(offset);
      let at = 0;
      for (let page; (page = parsePage(block, at)); at = page.end) {
        const granule = granuleOf(block, at);
        this.#landmarks.set(offset + at, { offset: offset + at, granule });
        if (granule > sample) yield { start, packets: page.packets };
        start = granule;
      }
      if (at === 0) throw new Error(`no Ogg page at offset ${offset}`);
      offset += at;
    }
  }

  #block(offset: number): Promise<Uint8Array> {
    return this.#read(offset, Math.min(blockSize, this.#size - offset));
  }

  /** Bisects for a page that ends shortly before a sample. */
  async #before(sample: number): Promise<Landmark> {
    let low: Landmark = { offset: 0, granule: 0 };
    let high = this.#size;
    for (const mark of this.#landmarks.values()) {
      if (mark.granule > sample) high = Math.min(high, mark.offset);
      else if (mark.offset > low.offset) low = mark;
    }
    while (high - low.offset > blockSize && sample - low.granule > near) {
      const middle = Math.floor((low.offset + high) / 2);
      const block = await this.#block(middle);
      const at = block.findIndex((_, i) => isPage(block, i));
      if (at >= 0 && granuleOf(block, at) <= sample) low = { offset: middle + at, granule: granuleOf(block, at) };
      else high = middle;
    }
    return low;
  }
}

/** Returns undefined unless a whole page begins there. */
function parsePage(bytes: Uint8Array, at: number): { packets: Uint8Array[]; end: number } | undefined {
  if (!isPage(bytes, at)) return undefined;
  const body = at + headerSize + bytes[at + headerSize - 1]!;
  const packets: Uint8Array[] = [];
  let [begin, end] = [body, body];
  for (const length of bytes.subarray(at + headerSize, body)) {
    end += length;
    if (length === 255) continue;
    packets.push(bytes.subarray(begin, end));
    begin = end;
  }
  return end <= bytes.length ? { packets, end } : undefined;
}
