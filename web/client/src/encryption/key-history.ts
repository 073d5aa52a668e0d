/** The `history` of a key change, which lets those with the new key read the earlier chat. */
import { bigEndian, concat, decode, encode, fromBigEndian, utf8 } from "./crypto/bytes.js";
import { KEY_LENGTH, openWithNonce, sealWithNonce } from "./crypto/primitives.js";
import type { Keyring } from "./keyring.js";

const MAX_KEYS = 16;
const LABEL = "key change";
/** The first byte, which no kind of chat message has. */
const KIND = 0xff;
const NUMBER_LENGTH = 8;
const HEADER_LENGTH = 1 + NUMBER_LENGTH;
const ENTRY_LENGTH = NUMBER_LENGTH + KEY_LENGTH;

export interface KeyHistory {
  /** The room's. */
  readonly createdAt: number;
  /** Newest first, each with the `seq` of the last message that it may open. */
  readonly keys: readonly { readonly key: string; readonly lastSeq: number }[];
}

export async function sealKeyHistory({ chatKey }: Keyring, { createdAt, keys }: KeyHistory): Promise<string> {
  const entries = keys
    .slice(0, MAX_KEYS)
    .flatMap(({ key, lastSeq }) => [bigEndian(lastSeq, NUMBER_LENGTH), decode(key)]);
  return encode(
    await sealWithNonce(chatKey, utf8(LABEL), concat([KIND], bigEndian(createdAt, NUMBER_LENGTH), ...entries)),
  );
}

/** Returns undefined unless it was made for this keyring's room key. */
export async function openKeyHistory({ chatKey }: Keyring, sealed: string): Promise<KeyHistory | undefined> {
  const bytes = await openWithNonce(chatKey, utf8(LABEL), decode(sealed));
  if (bytes?.[0] !== KIND || bytes.length % ENTRY_LENGTH !== HEADER_LENGTH) return undefined;
  const count = Math.min(MAX_KEYS, (bytes.length - HEADER_LENGTH) / ENTRY_LENGTH);
  const keys = Array.from({ length: count }, (_, i) => {
    const entry = bytes.subarray(HEADER_LENGTH + i * ENTRY_LENGTH).subarray(0, ENTRY_LENGTH);
    return { lastSeq: fromBigEndian(entry.subarray(0, NUMBER_LENGTH)), key: encode(entry.subarray(NUMBER_LENGTH)) };
  });
  return { createdAt: fromBigEndian(bytes.subarray(1, HEADER_LENGTH)), keys };
}
