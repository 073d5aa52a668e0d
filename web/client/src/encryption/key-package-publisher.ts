import { toHubbubError } from "../core/errors.js";
import type { AgreementHandlers } from "./key-agreement.js";

/** Milliseconds before a key package that the server did not take is sent again. */
const RETRY = 1_000;

/** Keeps our participant's key package in a call equal to the wanted one, with one `update` at a time. */
export class KeyPackagePublisher {
  readonly #handlers: Pick<AgreementHandlers, "room" | "request">;
  readonly #wanted: () => Promise<string>;
  readonly #again: () => void;
  #updating = false;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #closed = false;

  /** `again` must lead to another `sync`. */
  constructor(handlers: Pick<AgreementHandlers, "room" | "request">, wanted: () => Promise<string>, again: () => void) {
    this.#handlers = handlers;
    this.#wanted = wanted;
    this.#again = again;
  }

  /** Resolves once an `update` has been started, if one is needed. */
  async sync(): Promise<void> {
    const keyPackage = await this.#wanted();
    const { selfId, participants } = this.#handlers.room();
    const shown = participants.find(({ id }) => id === selfId)?.keyPackage ?? "";
    if (shown !== keyPackage) void this.#publish(keyPackage);
  }

  close(): void {
    this.#closed = true;
    clearTimeout(this.#timer);
  }

  async #publish(keyPackage: string): Promise<void> {
    if (this.#updating || this.#closed) return;
    this.#updating = true;
    // 400 and 409 come from a server without end-to-end encryption.
    const retry = await this.#handlers.request("update", { keyPackage }, { repeat: false }).then(
      () => false,
      (cause: unknown) => ![400, 409].includes(toHubbubError(cause).code),
    );
    this.#updating = false;
    clearTimeout(this.#timer);
    if (keyPackage !== (await this.#wanted())) this.#again();
    else if (retry && !this.#closed) this.#timer = setTimeout(this.#again, RETRY);
  }
}
