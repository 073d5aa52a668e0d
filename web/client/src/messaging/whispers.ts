import { newNonce } from "./nonce.js";
import type { Link } from "../connection/link.js";
import type { Whisper, WhisperReceipt } from "../core/protocol.js";
import type { RequestFn } from "../connection/rpc-types.js";
import type { Upload } from "./upload.js";

/** Size of the deduplication set. The server queues at most 1,000 undelivered whispers. */
const MAX_SEEN = 2_000;

/**
 * Sends and receives text whispers. Delivery is at least once; deduplication by id makes it exactly once for the page's
 * lifetime.
 */
export class Whispers {
  readonly #request: RequestFn;
  readonly #received: (whisper: Whisper) => void;
  readonly #seen = new Set<string>();

  constructor(request: RequestFn, received: (whisper: Whisper) => void) {
    this.#request = request;
    this.#received = received;
  }

  /** The server deduplicates by nonce, so retries are safe. */
  async send(to: string, text: string, uploads: readonly Upload[] = []): Promise<WhisperReceipt> {
    const nonce = newNonce();
    const files = (await Promise.all(uploads.map((upload) => upload.finished()))).map(({ id }) => id);
    return this.#request("whisper", { to, text, nonce, ...(files.length > 0 && { files }) }, { repeat: true });
  }

  receive(link: Link, whisper: Whisper): void {
    // Acknowledge duplicates too: a redelivery means that the last ack was lost.
    link.notify("ack", { whisper: whisper.id });
    if (this.#seen.has(whisper.id)) return;
    this.#seen.add(whisper.id);
    if (this.#seen.size > MAX_SEEN) {
      for (const oldest of this.#seen) {
        this.#seen.delete(oldest);
        break;
      }
    }
    // Only this client's own decryption makes a whisper `encrypted`, whatever the server claims.
    const plain: Whisper & { encrypted?: unknown } = { ...whisper };
    delete plain.encrypted;
    this.#received(plain);
  }
}
