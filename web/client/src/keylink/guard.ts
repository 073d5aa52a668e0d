/** The check that everything passes on its way to the server. */
import { HubbubError } from "../core/errors.js";
import type { KeyLinkPolicy, SecretLinkPolicy } from "../core/options.js";
import { hasRoomKey, redactRoomKeys, withoutRoomKeys } from "./find.js";
import { secretIn } from "./secret-links.js";

/** Values that may be sent although they hold a key. */
const consented = new WeakSet<object>();
/** What was sent in place of a value whose keys were removed. */
const replaced = new WeakMap<object, object>();

/** Returns the error for a value that holds a room key and did not get consent through `KeyGuard`. */
export function keyRefusal(action: string, value: unknown): HubbubError | undefined {
  if (typeof value === "object" && value !== null && consented.has(value)) return undefined;
  return textsWithKeys(value).length > 0 ? refusal(action) : undefined;
}

/** Returns the params of a request as the server got them. */
export function asSent<T extends object>(params: T): T {
  return (replaced.get(params) as T | undefined) ?? params;
}

/** Applies `ClientOptions.keyLinks` and `secretLinks`. A key that bypasses it is refused by the transports, through `keyRefusal`. */
export class KeyGuard {
  readonly #policy: KeyLinkPolicy | undefined;
  readonly #secretPolicy: SecretLinkPolicy | undefined;

  constructor(policy?: KeyLinkPolicy, secretPolicy?: SecretLinkPolicy) {
    this.#secretPolicy = secretPolicy;
    this.#policy = policy;
  }

  /** Gives consent if the policy does so without asking, for what cannot wait for an answer. */
  pass<T extends object>(value: T): T {
    if (this.#policy === "allow") consented.add(value);
    return value;
  }

  /** Returns a display name that later connections can send without asking. */
  nameFor(name: string): string {
    return this.#policy === "allow" ? name : withoutRoomKeys(name);
  }

  /** Returns undefined if there is nothing to ask. Otherwise it resolves with what to send, or rejects with `key_link`. */
  review<T extends object>(action: string, value: T): Promise<T> | undefined {
    const secrets = this.#secretPolicy ? textsWithSecrets(value) : [];
    if (secrets.length === 0) return this.#reviewKeys(action, value);
    return this.#confirmSecrets(action, secrets).then(() => this.#reviewKeys(action, value) ?? value);
  }

  #reviewKeys<T extends object>(action: string, value: T): Promise<T> | undefined {
    const texts = textsWithKeys(value);
    return texts.length === 0 ? undefined : this.#ask(action, value, texts);
  }

  async #confirmSecrets(action: string, texts: readonly string[]): Promise<void> {
    if (await this.#secretPolicy?.({ action, texts })) return;
    throw new HubbubError(0, "key_link", `${action} was cancelled because it holds a secret link`, { cancelled: true });
  }

  async #ask<T extends object>(action: string, value: T, texts: readonly string[]): Promise<T> {
    const policy = this.#policy;
    if (policy === undefined) throw refusal(action);
    const decision = policy === "allow" ? "send" : await policy({ action, texts });
    if (decision !== "send" && decision !== "strip")
      throw new HubbubError(0, "key_link", `${action} was cancelled because it holds a room key`, { cancelled: true });
    // A copy, so that consent does not extend to later uses of the caller's object.
    const sent = mapTexts(value, (text) => (decision === "strip" ? redactRoomKeys(text) : text)) as T;
    consented.add(sent);
    replaced.set(value, sent);
    return sent;
  }
}

function refusal(action: string): HubbubError {
  return new HubbubError(
    0,
    "key_link",
    `${action} would give the server the key of an end-to-end encrypted room; to permit that, set the keyLinks option`,
  );
}

function textsWithKeys(value: unknown): string[] {
  return textsIn(value).filter((text) => hasRoomKey(text));
}

/** A request's `token` and `resume` are the user's own credentials, which nobody else gets. */
function textsWithSecrets(value: object): string[] {
  const posted = "token" in value || "resume" in value ? { ...value, token: undefined, resume: undefined } : value;
  return textsIn(posted).filter((text) => secretIn(text));
}

function textsIn(value: unknown): string[] {
  if (typeof value === "string") return [value];
  if (typeof value !== "object" || value === null) return [];
  if (hasJson(value)) return textsIn(value.toJSON());
  return (Array.isArray(value) ? value : Object.entries(value).flat()).flatMap(textsIn);
}

function mapTexts(value: unknown, map: (text: string) => string): unknown {
  if (typeof value === "string") return map(value);
  if (typeof value !== "object" || value === null) return value;
  if (hasJson(value)) return mapTexts(value.toJSON(), map);
  if (Array.isArray(value)) return value.map((item) => mapTexts(item, map));
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [map(name), mapTexts(item, map)]));
}

/** Such as a `URL`, which `JSON.stringify` sends as text. */
function hasJson(value: object): value is { toJSON(): unknown } {
  return "toJSON" in value && typeof value.toJSON === "function";
}
