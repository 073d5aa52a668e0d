import { claimsOf } from "../core/token-claims.js";

/** An access token, a function that fetches a fresh one, or nothing for a guest. */
export type Token = string | (() => Promise<string>) | undefined;

const GUEST = "guest";
const INVITED = "invited";
/** Device tokens (docs/protocol/accounts.md) are opaque, and start with this. */
const DEVICE_PREFIX = "hbd_";

/**
 * The tokens of one user. The first token decides who that is, and tokens of anyone else are refused.
 * Claims are read without verification: that is the server's job.
 */
export class Credentials {
  readonly #userChanged: () => void;
  #subject: string | undefined;
  #source: Token;
  /** Fetched by `adopt`, and handed to the next connection instead of a second fetch. */
  #prefetched: string | undefined;
  #queue: Promise<unknown> = Promise.resolve();

  /**
   * `subject`: of an earlier session that this one continues. `userChanged`: the token function has
   * started to return another user's tokens.
   */
  constructor(subject: string | undefined, userChanged: () => void) {
    this.#subject = subject;
    this.#userChanged = userChanged;
  }

  /** Identifies the user. It is no secret. Undefined before the first token. */
  get subject(): string | undefined {
    return this.#subject;
  }

  /** For `ClientOptions.token`. All functions share one wrapper, which calls the latest. */
  get token(): Token {
    return typeof this.#source === "function" ? this.#fetch : this.#source;
  }

  /** Whether it is clear, without calling a function, that `source` is another user's. */
  excludes(source: Token): boolean {
    return typeof source !== "function" && !continues(this.#subject, source);
  }

  /**
   * Takes tokens from `source` from now on. Resolves to false if they are another user's, and rejects
   * if the function does. `prefetch`: a new connection follows immediately.
   */
  adopt(source: Token, { prefetch = false } = {}): Promise<boolean> {
    const adopted = this.#queue.then(async () => {
      const token = typeof source === "function" ? await source() : source;
      if (!continues(this.#subject, token)) return false;
      this.#subject = subjectOf(token);
      this.#source = source;
      this.#prefetched = prefetch && typeof source === "function" ? token : undefined;
      return true;
    });
    this.#queue = adopted.catch(() => undefined);
    return adopted;
  }

  readonly #fetch = async (): Promise<string> => {
    const [source, prefetched] = [this.#source, this.#prefetched];
    this.#prefetched = undefined;
    const token = prefetched ?? (typeof source === "function" ? await source() : source);
    if (continues(this.#subject, token)) return token ?? "";
    // An error page of the token service is no account switch: the client retries.
    if (token && !token.startsWith(DEVICE_PREFIX) && !claimsOf(token))
      throw new Error("the token function returned no valid token");
    this.#userChanged();
    throw new Error("the token function returned another user's token");
  };
}

/** Whether the session of `subject` may go on with `token`. A guest may receive an invitation. */
export function continues(subject: string | undefined, token: string | undefined): boolean {
  const next = subjectOf(token);
  return subject === undefined || subject === next || (subject === GUEST && next === INVITED);
}

/** Whether the token gives the user's name. An invitation does not. */
export function providesName(token: Token): boolean {
  if (typeof token !== "string") return token !== undefined;
  const claims = claimsOf(token);
  return claims ? Boolean(claims.name ?? claims.sub) : true;
}

/** Identifies the user of a token. */
export function subjectOf(token: string | undefined): string {
  if (!token) return GUEST;
  const claims = claimsOf(token);
  if (!claims) return `opaque:${token.slice(-8)}`;
  return claims.sub ? `user:${claims.sub}` : INVITED;
}
