import type { ConnectionCipher, FrameContext } from "./frames/frame-worker.js";
import type { Sending } from "./sending.js";

/** What end-to-end encryption lets a room's connections carry. Every sender of local media checks it. */
export class Gate {
  static readonly UNENCRYPTED = new Gate("plaintext", undefined);

  readonly #sending: Sending;
  readonly #frames: FrameContext | undefined;

  constructor(sending: Sending, frames: FrameContext | undefined) {
    this.#sending = sending;
    this.#frames = frames;
  }

  /** Whether any connection may send. */
  get isOpen(): boolean {
    return this.#sending !== "nothing";
  }

  /** Whether others may send ciphertext that this side cannot decrypt. */
  get isUndecipherable(): boolean {
    return !this.isOpen && !this.#frames;
  }

  /** Returns the cipher for a new connection. */
  newCipher(): ConnectionCipher | undefined {
    return this.#sending === "plaintext" ? undefined : this.#frames?.connection();
  }

  /** Whether a connection with this cipher, or without one, may send. */
  passes(cipher: ConnectionCipher | undefined): boolean {
    return cipher ? this.#sending === "ciphertext" && !cipher.isStale() : this.#sending === "plaintext";
  }

  /** Whether such a connection must be replaced. Transforms have no passthrough mode, and cannot be added later. */
  rejects(cipher: ConnectionCipher | undefined): boolean {
    return this.isOpen && !this.passes(cipher);
  }
}
