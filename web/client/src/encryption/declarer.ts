import type { Params, RequestFn } from "../connection/rpc-types.js";
import { toHubbubError } from "../core/errors.js";
import type { Participant } from "../core/protocol.js";
import { DECLARATION_ATTRIBUTE, hashName, OWN_CAPABILITIES, sealDeclaration } from "./declaration.js";
import type { Keyring } from "./keyring.js";
import type { OwnName } from "./own-name.js";

/** Milliseconds between two attempts to publish one name. The server may delay the result by three seconds. */
const RETRY = 3_500;
/** Likewise after a request that failed. */
const RETRY_FAILED = 1_000;

export interface DeclarerHandlers {
  keyring: () => Keyring;
  /** Our participant as the server announced it. */
  self: () => Participant | undefined;
  request: RequestFn;
  /** An attempt of `publish` has ended. */
  done: () => void;
}

/** Keeps our declaration in our attributes. Every `update` of the name or the attributes must go through it. */
export class Declarer {
  readonly #name: OwnName;
  readonly #handlers: DeclarerHandlers;
  /** The application's latest attributes, which the roster shows only later. */
  #attributes: Params<"update">["attributes"];
  /** A name that has been requested and not yet answered. */
  #renaming: string | undefined;
  #sequence = 0;
  /** Keeps requests in order, although signing is asynchronous. */
  #last: Promise<unknown> = Promise.resolve();
  #attempt: { subject: string; retryAt: number } | undefined;

  constructor(name: OwnName, handlers: DeclarerHandlers) {
    this.#name = name;
    this.#handlers = handlers;
  }

  /** Sends `update` with a declaration that fits it, so that a name and its proof arrive together. */
  async update(change: Params<"update">): Promise<void> {
    const before = this.#attributes;
    const attributes = (this.#attributes = change.attributes ?? before);
    const renamed = typeof change.name === "string" ? this.#name.choose(change.name) : undefined;
    const name = (this.#renaming = renamed ?? this.#renaming);
    const signed = this.#last.then(() => this.#sign(name, attributes));
    this.#last = signed.catch(() => undefined);
    try {
      await this.#handlers.request("update", { ...change, attributes: await signed }, { repeat: true });
      if (renamed !== undefined) this.#name.renamed(renamed);
    } catch (error) {
      if (this.#attributes === attributes) this.#attributes = before;
      throw error;
    } finally {
      if (this.#renaming === renamed) this.#renaming = undefined;
    }
  }

  /** Publishes a declaration of `name`, unless that was just tried. Returns when to try again. */
  publish({ id }: Participant, name: string, now: number): number {
    const subject = `${this.#handlers.keyring().id} ${id} ${name}`;
    if (this.#attempt?.subject === subject && now < this.#attempt.retryAt) return this.#attempt.retryAt;
    const attempt = (this.#attempt = { subject, retryAt: Infinity });
    void this.update({})
      .then(
        () => RETRY,
        (cause: unknown) => toHubbubError(cause).retryAfter ?? RETRY_FAILED,
      )
      .then((pause) => {
        attempt.retryAt = performance.now() + pause;
        this.#handlers.done();
      });
    return Infinity;
  }

  async #sign(name: string | undefined, attributes: Params<"update">["attributes"]): Promise<Record<string, string>> {
    const self = this.#handlers.self();
    if (!self) return { ...attributes };
    const declaration = await sealDeclaration(this.#handlers.keyring(), self.user, {
      capabilities: OWN_CAPABILITIES,
      sequence: ++this.#sequence,
      nameHash: await hashName(name ?? this.#name.resolve(self.name)),
    });
    return { ...(attributes ?? self.attributes), [DECLARATION_ATTRIBUTE]: declaration };
  }
}
