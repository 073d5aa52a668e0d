import { HubbubError } from "../core/errors.js";

/** @internal Stands for missing words, as in the server's captions. */
export const MISSING = "[…]";
/** Milliseconds after which an unsent caption is given up. It also bounds the queue. */
const MAX_AGE = 30_000;
/** Milliseconds before another attempt. */
const RETRY_DELAY = 500;

/** @internal */
export type SendCaption = (text: string, id: string, partial: boolean) => Promise<void>;

interface Queued {
  readonly text: string;
  readonly id: string;
  readonly partial: boolean;
  readonly expiresAt: number;
}

/**
 * @internal Sends a speaker's captions in order, one at a time. Final captions wait out a reconnect or a rate limit.
 * Where some are given up, readers get a caption of `MISSING`.
 */
export class CaptionQueue {
  readonly #send: SendCaption;
  #waiting: Queued[] = [];
  /** The ID of the first final caption that was given up and is not yet marked. */
  #lost: string | undefined;
  #draining = false;
  #closed = false;

  constructor(send: SendCaption) {
    this.#send = send;
  }

  /** Supersedes a partial caption that still waits. */
  push(text: string, id: string, partial: boolean): void {
    if (this.#waiting.at(-1)?.partial) this.#waiting.pop();
    this.#dropExpired();
    this.#waiting.push({ text, id, partial, expiresAt: performance.now() + MAX_AGE });
    if (!this.#draining) void this.#drain();
  }

  /** Starts no further request. */
  close(): void {
    this.#closed = true;
    this.#waiting = [];
  }

  async #drain(): Promise<void> {
    this.#draining = true;
    while (!this.#closed) {
      this.#dropExpired();
      const mark = this.#lost === undefined ? "sent" : await this.#attempt(MISSING, `${this.#lost}-gap`, false);
      if (mark === "retry") continue;
      if (mark === "sent") this.#lost = undefined;
      const next = this.#waiting.shift();
      if (!next) break;
      const outcome = await this.#attempt(next.text, next.id, next.partial);
      if (next.partial) continue;
      if (outcome === "retry") this.#waiting.unshift(next);
      else if (outcome === "refused") this.#lost ??= next.id;
    }
    this.#draining = false;
  }

  /** A repeat is safe, since a caption replaces one with the same ID. */
  async #attempt(text: string, id: string, partial: boolean): Promise<"sent" | "retry" | "refused"> {
    try {
      await this.#send(text, id, partial);
      return "sent";
    } catch (error) {
      if (!isTemporary(error)) return "refused";
      await new Promise((resolve) => setTimeout(resolve, RETRY_DELAY));
      return "retry";
    }
  }

  #dropExpired(): void {
    while (this.#waiting[0] && this.#waiting[0].expiresAt <= performance.now()) {
      const { id, partial } = this.#waiting.shift()!;
      if (!partial) this.#lost ??= id;
    }
  }
}

function isTemporary(error: unknown): boolean {
  return error instanceof HubbubError && (error.isConnectionLoss || error.code === 429 || error.code === 503);
}
