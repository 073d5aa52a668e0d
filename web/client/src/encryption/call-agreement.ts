import { deriveCaptionKeys, type CaptionKeys } from "./call-captions.js";
import { encodeFlags, HASH_LENGTH, readSignal } from "./call-signal.js";
import { compare, concat, decode, encode, fromBigEndian, utf8, type Bytes } from "./crypto/bytes.js";
import type { KeySink } from "./frames/messages.js";
import { KeyPackagePublisher } from "./key-package-publisher.js";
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
import type { Decision } from "./sending.js";

const REVEAL_LENGTH = 2 * HASH_LENGTH + PUBLIC_KEY_LENGTH;
/** Each key pair gives a man in the middle one chance in a million of matching codes. */
const MAX_ATTEMPTS = 20;
const CODE_DIGITS = 6;

/** One key pair, which is revealed to at most one of the peer's. */
interface Attempt {
  readonly pair: KeyPair;
  readonly hash: Bytes;
  peerHash?: Bytes;
  code?: string;
}

/** The frame key that the two sides of a call have agreed on. */
export interface PairKey {
  readonly secret: Bytes;
  /** Our position in the key ID. */
  readonly index: number;
}

/**
 * The key agreement of a call: ephemeral ECDH with a short authentication string. Each side commits to its public key
 * before it sees the other's, so a server cannot search for keys with matching codes (RFC 6189, section 4.4.1.1).
 */
export class CallAgreement implements KeyAgreement {
  readonly #room: string;
  readonly #frames: KeySink | undefined;
  readonly #handlers: AgreementHandlers;
  readonly #reconciler: Reconciler;
  readonly #publisher: KeyPackagePublisher;
  /** Made on demand, because a browser that cannot encrypt may lack WebCrypto. */
  #attempt: Promise<Attempt> | undefined;
  #attempts = 1;
  /** The key package to show in place of the exchange. */
  #replacement: string | undefined;
  #ready = false;
  #key: PairKey | undefined;
  #captionKeys: CaptionKeys | undefined;
  #joined = false;
  #closed = false;

  constructor(room: string, frames: KeySink | undefined, handlers: AgreementHandlers) {
    this.#room = room;
    this.#frames = frames;
    this.#handlers = handlers;
    this.#reconciler = new Reconciler(
      () => this.#reconcile(),
      () => this.#stop("failed"),
    );
    this.#publisher = new KeyPackagePublisher(
      handlers,
      () => this.#keyPackage(),
      () => this.roomChanged(),
    );
  }

  /** Undefined unless keys are agreed. */
  get key(): PairKey | undefined {
    return this.#key;
  }

  /** Undefined unless keys are agreed. */
  get captionKeys(): CaptionKeys | undefined {
    return this.#captionKeys;
  }

  /** Sets what the peer sees. Until frames can be encrypted (`ready`), the exchange stops at our commitment. */
  show(signal: Decision["signal"], ready: boolean): void {
    const replacement = signal === "exchange" ? undefined : signal === "none" ? "" : encodeFlags(signal);
    if (replacement === this.#replacement && ready === this.#ready) return;
    this.#replacement = replacement;
    this.#ready = ready;
    if (this.#joined) this.#reconciler.request();
  }

  async joinParams(): Promise<{ keyPackage?: string }> {
    const keyPackage = await this.#keyPackage();
    return keyPackage === "" ? {} : { keyPackage };
  }

  roomChanged(): void {
    this.#joined = true;
    this.#reconciler.request();
  }

  close(): void {
    this.#closed = true;
    this.#reconciler.close();
    this.#publisher.close();
  }

  async #keyPackage(): Promise<string> {
    if (this.#replacement !== undefined) return this.#replacement;
    const { pair, hash, peerHash } = await (this.#attempt ??= newAttempt());
    return encode(peerHash ? concat(hash, peerHash, pair.publicKey) : hash);
  }

  async #reconcile(): Promise<void> {
    const { selfId, participants } = this.#handlers.room();
    const peer = participants.find(({ id }) => id !== selfId);
    const { kind } = readSignal(peer?.keyPackage);
    if (this.#replacement !== undefined || (peer && (kind === "none" || kind === "flags"))) await this.#suspend();
    else if (peer?.keyPackage && this.#ready) await this.#exchange(decode(peer.keyPackage));
    await this.#publisher.sync();
  }

  /** Discards the keys while one side does not take part in the exchange. */
  async #suspend(): Promise<void> {
    this.#stop("pending");
    const attempt = await this.#attempt;
    if (attempt?.code !== undefined) await this.#renew();
  }

  async #exchange(theirs: Bytes): Promise<void> {
    if (theirs.length !== HASH_LENGTH && theirs.length !== REVEAL_LENGTH) return this.#stop("failed");
    const peerHash = theirs.slice(0, HASH_LENGTH);
    let attempt = await (this.#attempt ??= newAttempt());
    // Keys that were discarded are never derived again, since their replay windows are gone.
    const isSpent = attempt.code !== undefined && !this.#key;
    if (isSpent || (attempt.peerHash && compare(attempt.peerHash, peerHash) !== 0)) {
      const next = this.#renew();
      if (!next) return this.#stop("failed");
      this.#stop("pending");
      attempt = await next;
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
    this.#captionKeys = await deriveCaptionKeys(secret, index);
    if (this.#closed) return; // a group call's agreement may have the frames now
    attempt.code = code;
    this.#key = { secret, index };
    this.#frames?.setKeys({ epochs: [{ number: 0, secret }], sending: { epoch: 0, index } });
    this.#handlers.status({ state: "on", code, withoutKey: [] });
  }

  /** Starts over with a new key pair. Returns undefined if there have been too many. */
  #renew(): Promise<Attempt> | undefined {
    return this.#attempts++ < MAX_ATTEMPTS ? (this.#attempt = newAttempt()) : undefined;
  }

  #stop(state: "pending" | "failed"): void {
    if (this.#closed) return;
    this.#key = undefined;
    this.#captionKeys = undefined;
    this.#frames?.setKeys({ epochs: [] });
    this.#handlers.status({ state, withoutKey: [] });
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
