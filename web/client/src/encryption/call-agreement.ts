import type { EncryptionStatus } from "./options.js";
import { compare, concat, decode, encode, fromBigEndian, utf8, type Bytes } from "./crypto/bytes.js";
import type { KeySink } from "./frames/messages.js";
import type { AgreementHandlers, KeyAgreement } from "./key-agreement.js";
import {
  agree,
  generateKeyPair,
  kdf,
  KEY_LENGTH,
  PUBLIC_KEY_LENGTH,
  sha256,
  type KeyPair,
} from "./crypto/primitives.js";
import { Reconciler } from "./reconciler.js";

const HASH_LENGTH = 32;
const REVEAL_LENGTH = 2 * HASH_LENGTH + PUBLIC_KEY_LENGTH;
/** Each key pair gives a man in the middle one chance in a million of matching codes. */
const MAX_ATTEMPTS = 20;
const CODE_DIGITS = 6;

export interface CallHandlers extends AgreementHandlers {
  /** Resolves to whether frames can be encrypted here. */
  ready: Promise<boolean>;
  /** The call goes on without encryption. Called at most once, and never after it has been encrypted. */
  downgrade: () => void;
}

/** One key pair, which is revealed to at most one of the peer's. */
interface Attempt {
  readonly pair: KeyPair;
  readonly hash: Bytes;
  peerHash?: Bytes;
  code?: string;
}

/**
 * The key agreement of a call: ephemeral ECDH with a short authentication string. Each side commits to its public key
 * before it sees the other's, so a server cannot search for keys with matching codes (RFC 6189, section 4.4.1.1).
 */
export class CallAgreement implements KeyAgreement {
  readonly #room: string;
  readonly #required: boolean;
  readonly #frames: KeySink;
  readonly #handlers: CallHandlers;
  readonly #reconciler: Reconciler;
  #attempt: Promise<Attempt> = newAttempt();
  #attempts = 1;
  #wasEncrypted = false;
  #downgraded = false;
  #updating = false;
  #closed = false;

  /** If `required`, the call stays silent instead of going on unencrypted. */
  constructor(room: string, required: boolean, frames: KeySink, handlers: CallHandlers) {
    this.#room = room;
    this.#required = required;
    this.#frames = frames;
    this.#handlers = handlers;
    this.#reconciler = new Reconciler(
      () => this.#reconcile(),
      () => this.#stop("failed"),
    );
  }

  async joinParams(): Promise<{ keyPackage?: string }> {
    const keyPackage = await this.#keyPackage();
    return keyPackage === "" ? {} : { keyPackage };
  }

  roomChanged(): void {
    this.#reconciler.request();
  }

  close(): void {
    this.#closed = true;
    this.#reconciler.close();
  }

  async #keyPackage(): Promise<string> {
    const { pair, hash, peerHash } = await this.#attempt;
    return this.#downgraded ? "" : encode(peerHash ? concat(hash, peerHash, pair.publicKey) : hash);
  }

  async #reconcile(): Promise<void> {
    const ready = await this.#handlers.ready;
    if (this.#closed) return;
    const { selfId, participants } = this.#handlers.room();
    const peer = participants.find(({ id }) => id !== selfId);
    if (!this.#downgraded) {
      if (!ready) this.#giveUp([]);
      else if (peer && !peer.keyPackage) this.#giveUp([peer.id]);
      else if (peer?.keyPackage) await this.#exchange(decode(peer.keyPackage));
    }
    const keyPackage = await this.#keyPackage();
    if ((participants.find(({ id }) => id === selfId)?.keyPackage ?? "") !== keyPackage) void this.#publish(keyPackage);
  }

  async #exchange(theirs: Bytes): Promise<void> {
    if (theirs.length !== HASH_LENGTH && theirs.length !== REVEAL_LENGTH) return this.#stop("failed");
    const peerHash = theirs.slice(0, HASH_LENGTH);
    let attempt = await this.#attempt;
    if (attempt.peerHash && compare(attempt.peerHash, peerHash) !== 0) {
      if (this.#attempts++ >= MAX_ATTEMPTS) return this.#stop("failed");
      this.#stop("pending");
      attempt = await (this.#attempt = newAttempt());
    }
    if (compare(peerHash, attempt.hash) === 0) return this.#stop("failed");
    const revealed = theirs.length === REVEAL_LENGTH;
    // A key that was revealed to an earlier one of ours is about to be replaced.
    if (revealed && compare(theirs.subarray(HASH_LENGTH, 2 * HASH_LENGTH), attempt.hash) !== 0) return;
    attempt.peerHash = peerHash;
    if (!revealed || attempt.code !== undefined) return;
    const publicKey = theirs.slice(2 * HASH_LENGTH);
    if (compare(await sha256(publicKey), peerHash) !== 0) return this.#stop("failed");
    const { secret, index, code } = await deriveCallKeys(this.#room, attempt.pair, publicKey);
    attempt.code = code;
    this.#wasEncrypted = true;
    this.#frames.setKeys({ epochs: [{ number: 0, secret }], sending: { epoch: 0, index } });
    this.#handlers.status({ state: "on", code, withoutKey: [] });
  }

  #giveUp(withoutKey: readonly string[]): void {
    if (this.#required || this.#wasEncrypted) return this.#stop("failed", withoutKey);
    this.#downgraded = true;
    this.#handlers.status({ state: "off", withoutKey });
    this.#handlers.downgrade();
  }

  #stop(state: Extract<EncryptionStatus["state"], "pending" | "failed">, withoutKey: readonly string[] = []): void {
    void this.#attempt.then(
      (attempt) => delete attempt.code,
      () => undefined,
    );
    this.#frames.setKeys({ epochs: [] });
    this.#handlers.status({ state, withoutKey });
  }

  async #publish(keyPackage: string): Promise<void> {
    if (this.#updating) return;
    this.#updating = true;
    // After a connection loss, the next `join` carries the key package.
    await this.#handlers.request("update", { keyPackage }, { repeat: false }).catch(() => undefined);
    this.#updating = false;
    if (keyPackage !== (await this.#keyPackage())) this.roomChanged();
  }
}

async function newAttempt(): Promise<Attempt> {
  const pair = await generateKeyPair();
  return { pair, hash: await sha256(pair.publicKey) };
}

/** Derives a call's frame secret, our index in the key ID, and the code that both sides show. */
export async function deriveCallKeys(
  room: string,
  pair: KeyPair,
  peerKey: Bytes,
): Promise<{ secret: Bytes; index: number; code: string }> {
  const index = compare(pair.publicKey, peerKey) < 0 ? 0 : 1;
  const salt = index === 0 ? concat(pair.publicKey, peerKey, utf8(room)) : concat(peerKey, pair.publicKey, utf8(room));
  const shared = await agree(pair, peerKey);
  const code = fromBigEndian(await kdf(shared, salt, "code", 6)) % 10 ** CODE_DIGITS;
  return { secret: await kdf(shared, salt, "call", KEY_LENGTH), index, code: String(code).padStart(CODE_DIGITS, "0") };
}
