import type { Credentials } from "../core/credentials.js";
import { isInviteCode } from "../core/token-claims.js";
import { decode } from "./crypto/bytes.js";
import { normalizeName } from "./declaration.js";

const MAX_CHOSEN = 8;

/** The name that we vouch for in an encrypted room. The server cannot change it to one that the user did not choose. */
export class OwnName {
  readonly #credentials: () => Credentials;
  #chosen: readonly string[] = [];
  #current: string | undefined;
  #announced: string | undefined;

  constructor(credentials: () => Credentials = () => ({ name: undefined, token: undefined, signedIn: false })) {
    this.#credentials = credentials;
  }

  /** Records a name that the user asks for, and returns its normal form. */
  choose(name: string): string {
    const normal = normalizeName(name);
    this.#chosen = [...this.#chosen.filter((other) => other !== normal), normal].slice(-MAX_CHOSEN);
    return normal;
  }

  hasChosen(name: string): boolean {
    return this.#chosen.includes(normalizeName(name));
  }

  /** The server has accepted a name from `choose`. */
  renamed(name: string): void {
    this.#current = name;
  }

  /** Returns our name, given what the roster calls us. */
  resolve(announced: string): string {
    const { name, token, signedIn } = this.#credentials();
    const claims = token === undefined || isInviteCode(token) ? {} : claimsOf(token);
    const given = typeof claims?.name === "string" ? claims.name : name;
    const chosen = given === undefined ? undefined : normalizeName(given);
    if (this.#current === undefined) {
      // Only the server knows the name of an account or bot, so the first one counts.
      const assigned = !claims || (signedIn && claims.name === undefined);
      this.#current = assigned ? announced : (chosen ?? announced);
      this.#chosen = [this.#current, ...this.#chosen];
    }
    // A roster that has not changed may be older than `renamed`.
    if (announced !== this.#announced && (normalizeName(announced) === chosen || this.hasChosen(announced)))
      this.#current = announced;
    this.#announced = announced;
    return this.#current;
  }
}

/** Undefined unless the token is a JWT. */
function claimsOf(token: string): { name?: unknown } | undefined {
  try {
    const payload = new TextDecoder().decode(decode(token.split(".")[1] ?? ""));
    return (JSON.parse(payload) as { name?: unknown } | null) ?? undefined;
  } catch {
    return undefined;
  }
}
