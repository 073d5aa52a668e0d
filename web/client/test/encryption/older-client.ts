/** The formats of release v0.0.3, as strict as its parsers. It must not follow changes of the SDK. */
import type { RoomKeys } from "../../src/core/protocol.js";
import { bigEndian, concat, decode, encode, randomBytes, utf8, type Bytes } from "../../src/encryption/crypto/bytes.js";
import {
  agree,
  generateKeyPair,
  hkdf,
  importAesKey,
  importHmacKey,
  open,
  openWithNonce,
  seal,
  sealWithNonce,
  sha256,
  type KeyPair,
} from "../../src/encryption/crypto/primitives.js";

const derive = (secret: Bytes, salt: Bytes, label: string, length: number, ...context: Bytes[]) =>
  hkdf(secret, salt, concat(utf8(`hubbub e2ee 1 ${label}`), ...context), length);
const idOf = async (publicKey: Bytes) => (await sha256(publicKey)).slice(0, 16);

async function keyPackageOf(auth: Bytes, publicKey: Bytes, user: string): Promise<string> {
  const mac = await crypto.subtle.sign("HMAC", await importHmacKey(auth), concat(publicKey, utf8(user)));
  return encode(concat(publicKey, new Uint8Array(mac)));
}

/** A member of a room of two. */
export class OlderClient {
  private constructor(
    readonly user: string,
    readonly pair: KeyPair,
    readonly auth: Bytes,
    readonly chatKey: CryptoKey,
    readonly keyPackage: string,
  ) {}

  static async create(key: string, room: string, user: string): Promise<OlderClient> {
    const [pair, auth] = [await generateKeyPair(), await derive(decode(key), utf8(room), "auth", 32)];
    const chatKey = await importAesKey(await derive(decode(key), utf8(room), "chat", 16));
    return new OlderClient(user, pair, auth, chatKey, await keyPackageOf(auth, pair.publicKey, user));
  }

  async commit(epoch: number, user: string, keyPackage: string): Promise<{ secret: Bytes; keys: RoomKeys }> {
    const members = [this.pair.publicKey, await this.#verify(user, keyPackage)];
    const [nonce, secret] = [randomBytes(12), randomBytes(16)];
    const header = concat(nonce, ...(await Promise.all(members.map(idOf))));
    const wrapped = members.map(async (to) =>
      seal(await this.#pairKey("room", this.pair.publicKey, to), nonce, concat(bigEndian(epoch, 8), header), secret),
    );
    return { secret, keys: { epoch, commit: encode(concat(header, ...(await Promise.all(wrapped)))) } };
  }

  async openCommit({ epoch, commit }: RoomKeys, author: string, keyPackage: string): Promise<Bytes> {
    const bytes = decode(commit);
    if (bytes.length !== 12 + 2 * 48) throw new Error("not a commit for two");
    const key = await this.#pairKey("room", await this.#verify(author, keyPackage), this.pair.publicKey);
    return (await open(key, bytes.slice(0, 12), concat(bigEndian(epoch, 8), bytes.slice(0, 44)), bytes.slice(76)))!;
  }

  async sealChat(text: string): Promise<string> {
    return `e2ee1:${encode(await sealWithNonce(this.chatKey, utf8(this.user), concat([0], utf8(text))))}`;
  }

  async open(user: string, sealed: string): Promise<{ kind: number; text: string }> {
    const content = (await openWithNonce(this.chatKey, utf8(user), decode(sealed.replace(/^e2ee1:/u, ""))))!;
    let text = content.slice(1);
    if (content[0] === 1) {
      const sender = await this.#verify(user, encode(text.slice(0, 97)));
      const key = await this.#pairKey("text whisper", sender, this.pair.publicKey);
      text = (await openWithNonce(key, utf8(user), text.slice(97)))!;
    }
    return { kind: content[0]!, text: new TextDecoder().decode(text) };
  }

  async #verify(user: string, keyPackage: string): Promise<Bytes> {
    const publicKey = decode(keyPackage).slice(0, 65);
    if (keyPackage !== (await keyPackageOf(this.auth, publicKey, user))) throw new Error("invalid key package");
    return publicKey;
  }

  async #pairKey(purpose: string, from: Bytes, to: Bytes): Promise<CryptoKey> {
    const shared = await agree(this.pair, from === this.pair.publicKey ? to : from);
    return importAesKey(await derive(shared, this.auth, purpose, 16, await idOf(from), await idOf(to)));
  }
}
