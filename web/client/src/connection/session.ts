import { abortable } from "../core/abort.js";
import type { Credentials } from "../core/credentials.js";
import { watchEnvironment, type Hint } from "./environment.js";
import { HubbubError, toHubbubError } from "../core/errors.js";
import type { Home } from "../core/protocol.js";
import { KeyGuard } from "../keylink/guard.js";
import { Backoff } from "./backoff.js";
import { Dialer, type DialHandlers } from "./dialer.js";
import type { Link } from "./link.js";
import { Identity } from "./identity.js";
import { LinkWaiters } from "./link-waiters.js";
import type { ClientOptions, ConnectionState, Ended, StateDetail } from "../core/options.js";
import { CloseCode, type ConnectResult } from "../core/protocol.js";
import { ReconnectPolicy } from "./reconnect.js";
import { Renewals } from "./renewals.js";
import { requestWithRetries } from "./request.js";
import { connectionLost, notConnected, userChanged } from "./session-errors.js";
import type { SessionHandlers } from "./session-handlers.js";
import type { Closed } from "./rpc.js";
import { openStandby } from "./standby.js";
import type { Method, Params, RequestOptions, Result, ServerNotification } from "./rpc-types.js";
import { fetchToken } from "./token-provider.js";

export type { Rejoin } from "./session-handlers.js";

/** How long the first `connect` retries on 503. */
const INITIAL_CONNECT_TIMEOUT = 10_000;
/** Milliseconds for a migration whose deadline the server has not given. */
const MOVE_TIMEOUT = 60_000;

/** A signaling session that spans connections. It reconnects, resumes, and holds requests until a link is available. */
export class Session {
  readonly guard: KeyGuard;
  readonly #url: string;
  readonly #options: ClientOptions;
  readonly #handlers: SessionHandlers;
  readonly #policy: ReconnectPolicy;
  readonly #dialer: Dialer;
  #state: ConnectionState = "idle";
  #link: Link | undefined;
  #welcome: ConnectResult | undefined;
  #first: Promise<ConnectResult> | undefined;
  #lifetime = new AbortController();
  /** The connect, reconnect or migration in progress. Aborted when another starts. */
  #run = new AbortController();
  #resume: string | undefined;
  /** The resume token from the options, which is used for one `connect` only. */
  #usedResume: string | undefined;
  /** The link being replaced. The server may close it during the handover. */
  #outgoing: Link | undefined;
  /** Set while a new link takes over from one that still works. The old one would refuse or lose requests. */
  #handover: Promise<unknown> | undefined;
  readonly #renewals = new Renewals({
    link: () => this.#link,
    token: () => this.#dialer.token,
    fetchToken: () => this.accessToken(),
    welcome: () => this.welcome,
    renewed: (changed) => (this.#welcome = { ...this.welcome, ...changed }),
    resumeToken: (resume) => (this.#resume = resume),
    tried: (error) => this.#handlers.renewed?.(error),
  });
  readonly #backoff = new Backoff();
  #stopWatching: (() => void) | undefined;
  readonly #waiters = new LinkWaiters();
  readonly #identity = new Identity();
  #userChanges = 0;

  constructor(url: string, options: ClientOptions, handlers: SessionHandlers, policy = new ReconnectPolicy()) {
    this.guard = new KeyGuard(options.keyLinks, options.secretLinks);
    this.#url = url;
    this.#options = options;
    this.#handlers = handlers;
    this.#policy = policy;
    this.#dialer = new Dialer(url, options, this.guard);
  }

  /** The signaling URL. */
  get url(): string {
    return this.#url;
  }

  get state(): ConnectionState {
    return this.#state;
  }

  /**
   * Aborted with a `closed` error when the session is closed, suspended or ended. Work takes it when it starts, so that
   * it cannot continue in a later session.
   */
  get lifetime(): AbortSignal {
    return this.#lifetime.signal;
  }

  get link(): Link | undefined {
    return this.#link;
  }

  /** The link whose `connect` awaits its response. */
  get opening(): Link | undefined {
    return this.#dialer.opening;
  }

  /** The last `connect` result, if any. */
  get known(): ConnectResult | undefined {
    return this.#welcome;
  }

  get welcome(): ConnectResult {
    if (!this.#welcome) throw notConnected();
    return this.#welcome;
  }

  get token(): ClientOptions["token"] {
    return this.#dialer.token;
  }

  /** The resume token of the current session. */
  get resume(): string | undefined {
    return this.#resume;
  }

  /** The guest token, which outlives the session. */
  get guest(): string | undefined {
    return this.#dialer.guest;
  }

  /** Updates `home` in the cached `connect` result. */
  updateHome(home: Partial<Home>): void {
    if (this.#welcome?.home) this.#welcome = { ...this.#welcome, home: { ...this.#welcome.home, ...home } };
  }

  /** Returns the TURN servers, refreshing their credentials if they are about to expire. */
  relays(): Promise<readonly RTCIceServer[]> {
    return this.#renewals.relays();
  }

  /** Renews the session with `token`, which is also used for all later connections. */
  setToken(token: NonNullable<ClientOptions["token"]>): void {
    this.#dialer.token = token;
    this.#renewals.tokenChanged();
  }

  /** See `Renewals.apply`. */
  applyToken(how?: { fetchAgain: boolean }): Promise<void> {
    return this.#renewals.apply(how);
  }

  /** What the user has supplied, from which an encrypted room takes the name to authenticate. */
  get credentials(): Credentials {
    const { name, lastToken: token } = this.#dialer;
    return { name: this.accountName ?? name, token, signedIn: this.#welcome?.home?.account !== undefined };
  }

  /** The name of the account that the user has signed in to. They have chosen it, but `connect` does not send it. */
  accountName: string | undefined;

  /** Sets the name for later connections. */
  rename(name: string): void {
    this.#dialer.name = this.guard.nameFor(name);
    this.accountName = undefined;
  }

  /** Connects. The initial attempt rejects on failure; only `unavailable` is retried, for a limited time. */
  async connect(): Promise<ConnectResult> {
    if (this.#state === "connected" || this.#state === "reconnecting") return (await this.ready()).welcome;
    if (this.#first) return this.#first;
    const { lifetime } = this;
    const first = abortable(this.#connectFirst(), lifetime).finally(
      () => lifetime.aborted || (this.#first = undefined),
    );
    if (!lifetime.aborted) this.#first = first; // a `state` listener may have closed the session
    return first;
  }

  /** Resolves with the current link once connected. Rejects with `disconnected` after a minute, or with `closed`. */
  ready(): Promise<Link> {
    if (this.#handover) return this.#handover.then(() => this.ready());
    if (this.#state === "connected" && this.#link) return Promise.resolve(this.#link);
    if (this.#state === "idle" || this.#state === "closed") return Promise.reject(notConnected());
    return this.#waiters.wait();
  }

  /** Sends a notification, or drops it while disconnected. */
  notify<M extends Method>(method: M, params: Params<M>): void {
    this.#link?.notify(method, this.guard.pass(params));
  }

  async request<M extends Method>(method: M, params: Params<M>, how: RequestOptions): Promise<Result<M>> {
    const { lifetime } = this;
    const review = this.guard.review(method, params);
    if (review) params = await review;
    const check = () => {
      lifetime.throwIfAborted();
      how.check?.();
    };
    return requestWithRetries(() => this.ready(), method, params, { ...how, check });
  }

  /** Returns a function that throws once the session has ended because the credentials became another user's. */
  userCheck(): () => void {
    const changes = this.#userChanges;
    return () => {
      if (changes !== this.#userChanges) throw userChanged();
    };
  }

  /** Returns the access token, calling its function. Another user's token ends the session, and this rejects. */
  async accessToken(): Promise<string | undefined> {
    const source = this.token;
    const token = typeof source === "function" ? await abortable(fetchToken(source), this.lifetime) : source;
    this.#checkToken(token);
    return token;
  }

  /** Stores a resume token that the server rotated. */
  setResumeToken(resume: string): void {
    if (this.#resume !== undefined) this.#resume = resume;
  }

  /** Continues on a new link, if there is one to replace. */
  replaceLink(): void {
    if (this.#state === "connected") void this.#move(MOVE_TIMEOUT);
  }

  /** Leaves immediately and stops reconnecting. */
  close(): void {
    const link = this.#link;
    this.#endLifetime();
    link?.leave();
    this.#setState("closed", {});
  }

  /** Disconnects so that another page can take over immediately. Returns the resume token. */
  suspend(): string | undefined {
    const link = this.#link;
    const resume = this.#resume;
    this.#endLifetime();
    link?.suspend();
    this.#setState("closed", {});
    return resume;
  }

  async #connectFirst(): Promise<ConnectResult> {
    const run = this.#startRun();
    const deadline = performance.now() + INITIAL_CONNECT_TIMEOUT;
    this.#resume = this.#options.resume !== this.#usedResume ? this.#options.resume : undefined;
    this.#usedResume = this.#options.resume;
    this.#setState("connecting", {});
    for (;;) {
      try {
        const link = await this.#open(run);
        if (run.signal.aborted) link.leave();
        else this.#adopt(link);
        return link.welcome;
      } catch (cause) {
        const error = toHubbubError(cause);
        if (run.signal.aborted) throw error;
        const delay = error.code === 503 ? (error.retryAfter ?? 1_000) : Infinity;
        if (performance.now() + delay > deadline) {
          this.#teardown();
          this.#setState("idle", { error });
          throw error;
        }
        await this.#backoff.wait(delay, run.signal);
      }
    }
  }

  /** The first attempt uses `standby`, if any, without a delay. */
  async #recover(cause: Closed, standby?: Link): Promise<void> {
    const run = this.#startRun();
    // An expired access token is recoverable if there is a token provider.
    const renewable = cause.code === CloseCode.Unauthorized && typeof this.token === "function";
    let decision = this.#policy.closed(renewable ? CloseCode.Abandoned : cause.code, cause.reason);
    let error = connectionLost(cause);
    for (; ; standby = undefined) {
      if (!decision.retry) return this.#end(decision.ended);
      if (!standby) {
        this.#setState("reconnecting", { error, retryAt: Date.now() + decision.delay });
        await this.#backoff.wait(decision.delay, run.signal);
        if (run.signal.aborted) return;
      }
      this.#setState("reconnecting", { error });
      let link: Link | undefined;
      try {
        link = await this.#open(run, standby);
        const { removed } = link.welcome;
        if (removed) {
          link.leave();
          decision = this.#policy.closed(CloseCode.Removed, removed);
          continue;
        }
        await this.#handlers.rejoin(link, { resumed: link.welcome.resumed, moving: false });
        if (run.signal.aborted) return link.abandon("aborted");
        return this.#adopt(link);
      } catch (failure) {
        link?.abandon("rejoin failed");
        if (run.signal.aborted) return;
        error = toHubbubError(failure);
        decision = this.#policy.refused(error);
      }
    }
  }

  /** Migrates to another node within `after` ms, opening the new link before closing the old one. */
  async #move(after: number): Promise<void> {
    const run = this.#startRun();
    const old = this.#link;
    const deadline = performance.now() + after;
    while (!run.signal.aborted && performance.now() < deadline) {
      let link: Link | undefined;
      try {
        link = await this.#open(run);
        const taken = await this.#takeOver(link, run, true);
        if (!taken) return link.abandon("aborted");
        await taken.mediaReady;
        old?.abandon("moved");
        return;
      } catch (cause) {
        link?.abandon("migration failed");
        if (run.signal.aborted) return;
        // Not fatal while the old link works. Once it closes, the normal reconnect logic applies.
        const decision = this.#policy.refused(toHubbubError(cause));
        await this.#backoff.wait(decision.retry ? decision.delay : after, run.signal);
      }
    }
    // The old link closed during a handover.
    if (!run.signal.aborted && !this.#link) void this.#recover({ code: CloseCode.Abandoned, reason: "", opened: true });
  }

  /**
   * Switches identity to `token`, or to the cookie if undefined. The current link stays open until the new one takes
   * over, so audio is not interrupted.
   */
  async continueAs(token: string | undefined): Promise<void> {
    this.#dialer.token = token;
    this.#identity.release();
    // If disconnected, the next connection uses the new identity.
    const old = await this.ready().catch(() => undefined);
    if (!old) return;
    this.#identity.release(); // a reconnect may have bound it again
    const run = this.#startRun();
    this.#outgoing = old;
    let link: Link | undefined;
    try {
      link = await this.#open(run);
      const taken = await this.#takeOver(link, run, false);
      if (!taken) return link.abandon("aborted");
      await taken.mediaReady;
      if (link.welcome.resumed) old.abandon("continued on another connection");
      else old.leave(); // as the previous user
    } catch {
      link?.abandon("identity switch failed");
      if (run.signal.aborted) return;
      // The old link is authenticated as the previous user.
      this.#link = undefined;
      old.abandon("signed in");
      void this.#recover({ code: CloseCode.Abandoned, reason: "signed in", opened: true });
    } finally {
      this.#outgoing = undefined;
    }
  }

  /** Rejoins on a new link beside the current one, and adopts it unless the run is aborted. Requests wait for that. */
  async #takeOver(
    link: Link,
    run: AbortController,
    moving: boolean,
  ): Promise<{ mediaReady: Promise<void> } | undefined> {
    let done = (): void => undefined;
    const handover = (this.#handover = new Promise<void>((resolve) => (done = resolve)));
    try {
      const rejoined = await this.#handlers.rejoin(link, { resumed: link.welcome.resumed, moving });
      if (run.signal.aborted) return undefined;
      // From here on, closing the old link does not trigger a reconnect.
      this.#adopt(link);
      return rejoined;
    } finally {
      if (this.#handover === handover) this.#handover = undefined;
      done();
    }
  }

  async #open(run: AbortController, standby?: Link): Promise<Link> {
    const link = standby ?? (await this.#dial(run.signal));
    if (!run.signal.aborted) {
      this.#welcome = link.welcome;
      this.#dialer.guest = link.welcome.guest;
      this.#handlers.welcomed(link.welcome);
    }
    if (!run.signal.aborted) return link; // a listener may have closed the session
    link.abandon("aborted");
    throw notConnected();
  }

  #dial(signal: AbortSignal): Promise<Link> {
    const handlers: DialHandlers = {
      notification: (from, ...notification) => this.#notified(from, ...notification),
      closed: (which, how) => this.#closed(which, how),
      doubted: (which, until) => void this.#race(which, until),
      checkToken: (token) => this.#checkToken(token),
      checkLink: (link) => {
        if (!this.#identity.excludesConnection(link.welcome, this.token !== undefined)) return;
        link.leave();
        throw this.#refuseUser();
      },
    };
    this.#renewals.connecting();
    return this.#dialer.dial(this.#resume, handlers, signal);
  }

  #checkToken(token: string | null | undefined): void {
    if (this.#identity.excludesToken(token)) throw this.#refuseUser();
  }

  /** Ends the session because the credentials are another user's, and returns the error for the caller. */
  #refuseUser(): HubbubError {
    const [link, error] = [this.#link, userChanged()];
    this.#userChanges++;
    this.#link = undefined;
    link?.leave();
    this.#end({ code: 401, reason: "unauthorized", message: error.message, cause: "user_changed" });
    return error;
  }

  #adopt(link: Link): void {
    this.#link = link;
    // Not earlier: until the new session has joined, only the old resume token is sure to find the participant.
    this.#resume = link.welcome.resume;
    this.#identity.bind(link.welcome, this.credentials.token);
    if (link.closed) return this.#closed(link, link.closed);
    this.#policy.succeeded();
    this.#renewals.start(link);
    this.#stopWatching ??= watchEnvironment((hint) => this.#hinted(hint));
    this.#setState("connected", {});
    this.#waiters.resolve(link);
  }

  /** Replaces a link that has fallen silent, if another connects first. `signal` aborts once it responds or closes. */
  async #race(old: Link, signal: AbortSignal): Promise<void> {
    const run = this.#run;
    const standby = await openStandby(old, (signal) => this.#dial(signal), signal);
    if (!standby) return;
    if (old !== this.#link || old === this.#outgoing || run !== this.#run) return standby.abandon("not needed");
    this.#link = undefined;
    this.#renewals.stop();
    void this.#recover({ code: CloseCode.Abandoned, reason: "network changed", opened: true }, standby);
    old.abandon("network changed");
  }

  #closed(link: Link, how: Closed): void {
    if (link !== this.#link) return; // abandoned, or not yet adopted
    this.#link = undefined;
    this.#renewals.stop();
    // During a handover, it is our own new link that replaces this one.
    if (link !== this.#outgoing && !(this.#handover && how.code === CloseCode.Replaced)) void this.#recover(how);
  }

  #notified(link: Link, ...notification: ServerNotification): void {
    const [method, params] = notification;
    if (method === "reconnect") {
      // A fixed token would gain nothing: the session ends as `unauthorized` when it expires.
      if (params.reason === "token" && typeof this.token !== "function") return;
      if (link === this.#link) void this.#move(params.after ?? MOVE_TIMEOUT);
    } else {
      this.#handlers.notification(link, ...notification);
    }
  }

  #hinted(hint: Hint): void {
    if (hint !== "offline") {
      if (hint === "online" || hint === "awake") this.#policy.resetBackoff();
      this.#backoff.skip();
    }
    this.#link?.probe();
    this.#handlers.hint(hint);
  }

  #startRun(): AbortController {
    this.#run.abort();
    return (this.#run = new AbortController());
  }

  #end(why: Ended): void {
    this.#endLifetime(why.cause === "user_changed" ? userChanged() : undefined);
    this.#setState("closed", { error: new HubbubError(why.code, why.reason, why.message) });
    this.#handlers.ended(why);
  }

  #endLifetime(reason = new HubbubError(0, "closed", "client is closed")): void {
    const ended = this.#lifetime;
    this.#lifetime = new AbortController();
    this.#first = undefined;
    this.#teardown();
    ended.abort(reason);
  }

  #teardown(): void {
    this.#run.abort();
    this.#renewals.stop();
    this.#link = undefined;
    this.#resume = undefined;
    this.#stopWatching?.();
    this.#stopWatching = undefined;
    this.#identity.release();
    this.#waiters.reject(notConnected());
  }

  #setState(state: ConnectionState, detail: StateDetail): void {
    this.#state = state;
    this.#handlers.state(state, detail);
  }
}
