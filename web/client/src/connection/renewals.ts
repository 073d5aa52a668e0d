import { toHubbubError, type HubbubError } from "../core/errors.js";
import type { ClientOptions } from "../core/options.js";
import type { ConnectResult } from "../core/protocol.js";
import type { Link } from "./link.js";

export interface RenewalHandlers {
  /** The current link. */
  link: () => Link | undefined;
  token: () => ClientOptions["token"];
  /** Rejects if the token function fails, or the token is another user's. */
  fetchToken: () => Promise<string | undefined>;
  welcome: () => ConnectResult;
  /** These members of the `connect` result changed. */
  renewed: (changed: Partial<ConnectResult>) => void;
  resumeToken: (resume: string) => void;
  /** The token that was set last has been accepted, or an attempt with it has failed. */
  tried: (error: HubbubError | undefined) => void;
}

/** An access token is renewed this long before expiry, or in its last quarter if that is shorter. */
const RENEWAL_LEAD = 60_000;
const RENEWAL_RETRY = 10_000;
/** TURN credentials allow new allocations for a day, and an ICE restart needs valid ones. */
const RELAYS_RENEWAL = 12 * 60 * 60 * 1_000;
/** Minimum remaining validity of TURN credentials when a connection starts. */
const RELAYS_MARGIN = 30_000;
/** The maximum `setTimeout` delay. */
const MAX_TIMEOUT = 2 ** 31 - 1;

/** Renews a session's access token and TURN credentials before they expire. */
export class Renewals {
  readonly #handlers: RenewalHandlers;
  #tokenTimer: ReturnType<typeof setTimeout> | undefined;
  #relaysTimer: ReturnType<typeof setTimeout> | undefined;
  /** Local clock minus server clock, in milliseconds. */
  #clockOffset = 0;
  /** The server has yet to accept the token that was set last. */
  #tokenIsNew = false;
  /** The latest renewal of the token. It outdates those before it. */
  #attempt: Promise<void> | undefined;

  constructor(handlers: RenewalHandlers) {
    this.#handlers = handlers;
  }

  /** Schedules the renewals of a link that has become current. */
  start(link: Link): void {
    this.#clockOffset = Date.now() - link.welcome.serverTime;
    this.#renewTokenLater(link, link.welcome.expires);
    this.#renewRelaysLater(link);
    if (this.#tokenIsNew) this.tokenChanged();
  }

  /** Records that a new connection presents the current token. */
  connecting(): void {
    this.#tokenIsNew = false;
  }

  stop(): void {
    clearTimeout(this.#tokenTimer);
    clearTimeout(this.#relaysTimer);
  }

  /** Renews the session immediately, if connected. */
  tokenChanged(): void {
    this.#tokenIsNew = true;
    clearTimeout(this.#tokenTimer);
    const link = this.#handlers.link();
    if (link) void this.#renewToken(link);
  }

  /**
   * Resolves once the server has the token that was set last, and rejects if it refuses. A renewal that has failed is
   * repeated: another room's token is accepted only outside the previous room. `fetchAgain` calls a token function in
   * any case.
   */
  async apply({ fetchAgain = false } = {}): Promise<void> {
    const wasNew = this.#tokenIsNew;
    if (wasNew) await this.#attempt?.catch(() => undefined);
    const link = this.#handlers.link();
    const isDue = this.#tokenIsNew || (!wasNew && fetchAgain && typeof this.#handlers.token() === "function");
    if (link && isDue) await this.#renewToken(link);
  }

  /** Returns the TURN servers, refreshing their credentials if they are about to expire. */
  async relays(): Promise<readonly RTCIceServer[]> {
    const { iceServers } = this.#handlers.welcome();
    const link = this.#handlers.link();
    if (link && iceServers.some((server) => expiryOf(server) + this.#clockOffset < Date.now() + RELAYS_MARGIN))
      await this.#renewRelays(link);
    return this.#handlers.welcome().iceServers;
  }

  #renewTokenLater(link: Link, expires: number | undefined): void {
    clearTimeout(this.#tokenTimer);
    if (expires === undefined || typeof this.#handlers.token() !== "function") return;
    const left = Math.max(0, expires + this.#clockOffset - Date.now());
    this.#renewTokenAfter(left - Math.min(RENEWAL_LEAD, left / 4), link);
  }

  #renewTokenAfter(delay: number, link: Link): void {
    clearTimeout(this.#tokenTimer);
    this.#tokenTimer = setTimeout(() => void this.#renewToken(link), Math.min(delay, MAX_TIMEOUT));
  }

  #renewToken(link: Link): Promise<void> {
    const isCurrent = () => attempt === this.#attempt && link === this.#handlers.link();
    const attempt: Promise<void> = this.#handlers.fetchToken().then(async (token) => {
      if (token === undefined || !isCurrent()) return;
      const { resume, ...renewed } = await link.request("renew", { token });
      if (link !== this.#handlers.link()) return;
      const acceptsNewToken = isCurrent() && this.#tokenIsNew;
      if (acceptsNewToken) this.#tokenIsNew = false;
      this.#handlers.resumeToken(resume);
      this.#handlers.renewed(renewed);
      this.#renewTokenLater(link, renewed.expires);
      if (acceptsNewToken) this.#handlers.tried(undefined);
    });
    attempt.catch((cause: unknown) => {
      if (!isCurrent()) return;
      // Retry until the server closes the connection. The reconnect then fetches a new token.
      this.#renewTokenAfter(RENEWAL_RETRY, link);
      if (this.#tokenIsNew) this.#handlers.tried(toHubbubError(cause));
    });
    return (this.#attempt = attempt);
  }

  #renewRelaysLater(link: Link): void {
    clearTimeout(this.#relaysTimer);
    if (this.#handlers.welcome().iceServers.length === 0) return;
    this.#relaysTimer = setTimeout(() => void this.#renewRelays(link), RELAYS_RENEWAL);
  }

  async #renewRelays(link: Link): Promise<void> {
    const renewed = await link.request("ice_servers", {}).catch(() => ({}));
    if (link !== this.#handlers.link()) return;
    this.#handlers.renewed(renewed);
    this.#renewRelaysLater(link);
  }
}

/** Returns the expiry of TURN credentials, whose username starts with it in Unix seconds. */
function expiryOf({ username }: RTCIceServer): number {
  const [, seconds] = /^(\d+):/.exec(username ?? "") ?? [];
  return seconds === undefined ? Infinity : Number(seconds) * 1_000;
}
