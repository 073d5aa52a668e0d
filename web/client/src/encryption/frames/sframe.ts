/** SFrame (RFC 9605) with the cipher suite AES_128_GCM_SHA256_128. Key IDs and counters are below 2^48. */
import { bigEndian, concat, fromBigEndian, utf8, type Bytes } from "../crypto/bytes.js";
import { hkdf, importAesKey, KEY_LENGTH, NONCE_LENGTH, open, seal } from "../crypto/primitives.js";

const CIPHER_SUITE = 0x0004;
/** Set in a half of the config byte whose other three bits are a length instead of a value (section 4.3). */
const EXTENDED = 0b1000;
const MAX_FIELD_LENGTH = 6;

export interface Header {
  readonly keyId: number;
  readonly counter: number;
  /** In bytes. */
  readonly length: number;
}

export function encodeHeader(keyId: number, counter: number): Bytes {
  const [key, count] = [encodeField(keyId), encodeField(counter)];
  return concat([(key.bits << 4) | count.bits], key.bytes, count.bytes);
}

function encodeField(value: number): { bits: number; bytes: Bytes } {
  if (value < EXTENDED) return { bits: value, bytes: new Uint8Array() };
  let length = 1;
  while (value >= 256 ** length) length++;
  return { bits: EXTENDED | (length - 1), bytes: bigEndian(value, length) };
}

/** Returns undefined if the header is truncated or a value is out of range. */
export function decodeHeader(frame: Bytes): Header | undefined {
  if (frame.length === 0) return undefined;
  let at = 1;
  const field = (bits: number) => {
    if (bits < EXTENDED) return bits;
    const length = bits - EXTENDED + 1;
    return length > MAX_FIELD_LENGTH ? undefined : fromBigEndian(frame.subarray(at, (at += length)));
  };
  const [keyId, counter] = [field(frame[0]! >> 4), field(frame[0]! & 0x0f)];
  return keyId === undefined || counter === undefined || at > frame.length ? undefined : { keyId, counter, length: at };
}

/** The key and salt of one key ID (section 4.4.2). */
export class SFrameKey {
  readonly #keyId: number;
  readonly #key: CryptoKey;
  readonly #salt: Bytes;

  private constructor(keyId: number, key: CryptoKey, salt: Bytes) {
    this.#keyId = keyId;
    this.#key = key;
    this.#salt = salt;
  }

  static async derive(baseKey: Bytes, keyId: number): Promise<SFrameKey> {
    const expand = (label: string, length: number) =>
      hkdf(
        baseKey,
        new Uint8Array(),
        concat(utf8(`SFrame 1.0 Secret ${label} `), bigEndian(keyId, 8), bigEndian(CIPHER_SUITE, 2)),
        length,
      );
    const [key, salt] = await Promise.all([expand("key", KEY_LENGTH), expand("salt", NONCE_LENGTH)]);
    return new SFrameKey(keyId, await importAesKey(key), salt);
  }

  /** Returns the header and the ciphertext. `metadata` is authenticated but not included. Never repeat a counter. */
  async encrypt(counter: number, metadata: Bytes, plaintext: Bytes): Promise<Bytes> {
    const header = encodeHeader(this.#keyId, counter);
    return concat(header, await seal(this.#key, this.#nonce(counter), concat(header, metadata), plaintext));
  }

  /** Returns undefined unless the frame is authentic. */
  decrypt({ counter, length }: Header, metadata: Bytes, frame: Bytes): Promise<Bytes | undefined> {
    return open(this.#key, this.#nonce(counter), concat(frame.subarray(0, length), metadata), frame.subarray(length));
  }

  #nonce(counter: number): Bytes {
    return bigEndian(counter, NONCE_LENGTH).map((byte, i) => byte ^ this.#salt[i]!);
  }
}
