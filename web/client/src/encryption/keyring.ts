import { bigEndian, concat, decode, encode, fromBigEndian, randomBytes, utf8, type Bytes } from "./crypto/bytes.js";
import {
  agree,
  generateKeyPair,
  importAesKey,
  importHmacKey,
  kdf,
  KEY_LENGTH,
  NONCE_LENGTH,
  open,
  PUBLIC_KEY_LENGTH,
  seal,
  sha256,
  TAG_LENGTH,
  type KeyPair,
} from "./crypto/primitives.js";

const MAC_LENGTH = 32;
export const KEY_PACKAGE_LENGTH = PUBLIC_KEY_LENGTH + MAC_LENGTH;
const ID_LENGTH = 16;
const WRAPPED_LENGTH = KEY_LENGTH + TAG_LENGTH;
/** A member's index is one byte of the SFrame key ID. */
const MAX_MEMBERS = 256;
const CODE_LENGTH = 30;
const CODE_GROUP = 5;

/** Separates the keys that two members share. */
export type Purpose = "room" | "voice whisper" | "text whisper" | "key change";

/** A client that has proved that it knows the room key. */
export interface Member {
  readonly id: string;
  readonly user: string;
  readonly publicKey: Bytes;
  readonly sharedSecret: Bytes;
}

/** A decrypted commit. */
export interface Epoch {
  readonly number: number;
  readonly secret: Bytes;
  /** The committer first. */
  readonly memberIds: readonly string[];
  /** Our position in `memberIds`. */
  readonly index: number;
}

interface Keys {
  readonly id: string;
  readonly keyId: string;
  readonly pair: KeyPair;
  readonly auth: Bytes;
  readonly mac: CryptoKey;
  readonly names: CryptoKey;
  readonly chat: CryptoKey;
}

/** The key schedule of one client in one encrypted room. It holds no protocol state. */
export class Keyring {
  /** Our member ID. */
  readonly id: string;
  /** The `keyId` of `join`. */
  readonly keyId: string;
  readonly chatKey: CryptoKey;
  readonly #keys: Keys;
  /** Bytes after a key package that are not about keys. */
  #flagsLength = 0;

  private constructor(keys: Keys) {
    this.#keys = keys;
    ({ id: this.id, keyId: this.keyId, chat: this.chatKey } = keys);
  }

  /** `pair` is for test vectors. Reusing one across joins would reuse frame nonces. */
  static async create(roomKey: string, room: string, pair?: KeyPair): Promise<Keyring> {
    const derive = (label: string, length: number) => kdf(decode(roomKey), utf8(room), label, length);
    const [own, keyId, auth, names, chat] = await Promise.all([
      pair ?? generateKeyPair(),
      derive("key id", 16),
      derive("auth", 32),
      derive("names", 32),
      derive("chat", KEY_LENGTH),
    ]);
    return new Keyring({
      id: await memberId(own.publicKey),
      keyId: encode(keyId),
      pair: own,
      auth,
      mac: await importHmacKey(auth),
      names: await importHmacKey(names),
      chat: await importAesKey(chat),
    });
  }

  /** A group call's room key is no secret, and its key packages are followed by a byte of flags. */
  static async forGroupCall(room: string): Promise<Keyring> {
    const keyring = await Keyring.create(encode(new Uint8Array(KEY_LENGTH)), room);
    keyring.#flagsLength = 1;
    return keyring;
  }

  /** Our public key, authenticated for this user. */
  async keyPackage(user: string): Promise<Bytes> {
    const {
      pair: { publicKey },
      mac,
    } = this.#keys;
    return concat(publicKey, new Uint8Array(await crypto.subtle.sign("HMAC", mac, concat(publicKey, utf8(user)))));
  }

  /** Returns undefined unless the key package was made for this user with the room key. */
  async verify(user: string, keyPackage: Bytes): Promise<Member | undefined> {
    if (keyPackage.length !== KEY_PACKAGE_LENGTH + this.#flagsLength) return undefined;
    const publicKey = keyPackage.slice(0, PUBLIC_KEY_LENGTH);
    if (
      !(await crypto.subtle.verify(
        "HMAC",
        this.#keys.mac,
        keyPackage.subarray(PUBLIC_KEY_LENGTH, KEY_PACKAGE_LENGTH),
        concat(publicKey, utf8(user)),
      ))
    )
      return undefined;
    const sharedSecret = await agree(this.#keys.pair, publicKey).catch(() => undefined);
    return sharedSecret && { id: await memberId(publicKey), user, publicKey, sharedSecret };
  }

  /** A truncated HMAC under the key that authenticates names. The first byte of `data` separates its uses. */
  async nameMac(data: Bytes, length: number): Promise<Bytes> {
    return new Uint8Array(await crypto.subtle.sign("HMAC", this.#keys.names, data), 0, length);
  }

  /** Compares in constant time. */
  async hasNameMac(data: Bytes, mac: Bytes): Promise<boolean> {
    const expected = await this.nameMac(data, mac.length);
    return expected.reduce((difference, byte, i) => difference | (byte ^ mac[i]!), 0) === 0;
  }

  /**
   * The verification code of an epoch, given the hash of its member list. It has the form of Discord's voice privacy
   * code: six groups of five digits, each from five bytes (DAVE whitepaper, "Displayable Codes").
   */
  async code({ secret }: Epoch, memberList: Bytes): Promise<string> {
    const bytes = await kdf(secret, this.#keys.auth, "room code", CODE_LENGTH, memberList);
    return Array.from({ length: CODE_LENGTH / CODE_GROUP }, (_, i) => {
      const group = fromBigEndian(bytes.subarray(i * CODE_GROUP, (i + 1) * CODE_GROUP));
      return String(group % 10 ** CODE_GROUP).padStart(CODE_GROUP, "0");
    }).join("");
  }

  /** The key for messages in one direction between us and another member. */
  async pairwiseKey(purpose: Purpose, direction: "to" | "from", other: Member): Promise<CryptoKey> {
    const [sender, recipient] = direction === "to" ? [this.id, other.id] : [other.id, this.id];
    return importAesKey(
      await kdf(other.sharedSecret, this.#keys.auth, purpose, KEY_LENGTH, concat(decode(sender), decode(recipient))),
    );
  }

  /** Encrypts a new secret for each of `members`, who include us. */
  async commit(purpose: Purpose, epoch: number, members: readonly Member[]): Promise<string> {
    const ordered = [...members].sort((a, b) => Number(b.id === this.id) - Number(a.id === this.id));
    const [nonce, secret] = [randomBytes(NONCE_LENGTH), randomBytes(KEY_LENGTH)];
    const header = concat(nonce, ...ordered.map(({ id }) => decode(id)));
    const authenticated = concat(bigEndian(epoch, 8), header);
    const wrapped = ordered.map(async (member) =>
      seal(await this.pairwiseKey(purpose, "to", member), nonce, authenticated, secret),
    );
    return encode(concat(header, ...(await Promise.all(wrapped))));
  }

  /** Returns undefined unless the commit is authentic, includes us, and was made by one of `members`. */
  async openCommit(
    purpose: Purpose,
    epoch: number,
    commit: string,
    members: readonly Member[],
  ): Promise<Epoch | undefined> {
    const bytes = decode(commit);
    const count = (bytes.length - NONCE_LENGTH) / (ID_LENGTH + WRAPPED_LENGTH);
    if (!Number.isInteger(count) || count < 1 || count > MAX_MEMBERS || !Number.isSafeInteger(epoch) || epoch < 1)
      return undefined;
    const header = bytes.subarray(0, NONCE_LENGTH + count * ID_LENGTH);
    const memberIds = Array.from({ length: count }, (_, i) =>
      encode(header.subarray(NONCE_LENGTH + i * ID_LENGTH).subarray(0, ID_LENGTH)),
    );
    const index = memberIds.indexOf(this.id);
    const committer = members.find(({ id }) => id === memberIds[0]);
    if (index < 0 || !committer || new Set(memberIds).size < count) return undefined;
    const wrapped = bytes.subarray(header.length + index * WRAPPED_LENGTH).subarray(0, WRAPPED_LENGTH);
    const key = await this.pairwiseKey(purpose, "from", committer);
    const secret = await open(key, header.subarray(0, NONCE_LENGTH), concat(bigEndian(epoch, 8), header), wrapped);
    return secret && { number: epoch, secret, memberIds, index };
  }
}

async function memberId(publicKey: Bytes): Promise<string> {
  return encode((await sha256(publicKey)).subarray(0, ID_LENGTH));
}
