import type { Hint } from "../connection/environment.js";
import { isSignalingDown, reach, whileReaching } from "../connection/reach.js";
import type { Connection } from "./transport/connection.js";
import { Fallback } from "./fallback.js";
import type { Answered, MediaHandlers, Prepared } from "./media-handlers.js";
import { Monitor } from "./monitor.js";
import { Peer } from "./peer.js";
import type { MediaProblem, MediaState } from "./room-options.js";

/** Milliseconds allowed for connecting after an answer, and for an ICE restart. */
const CONNECT_TIMEOUT = 10_000;
const ICE_RESTART_TIMEOUT = 6_000;
/** A brief `disconnected` may recover by itself; a longer one is audible. */
const DISCONNECTED_GRACE = 500;
/** How long an ICE restart needs before silence says anything about it. */
const ICE_RESTART_GRACE = 1_000;
/** Backoff delays. The last one repeats. */
const RETRIES = [2_000, 5_000, 10_000, 20_000];

/** What recovery needs of `Media`. */
export interface Recoverable {
  state: () => MediaState;
  setState: (state: MediaState, problem: MediaProblem | undefined) => void;
  /** Whether the connection has the wrong encryption. */
  isOutdated: () => boolean;
  isAdopting: () => boolean;
  prepare: () => Promise<Prepared | undefined>;
  adopt: (peer: Connection, answered: Answered) => Promise<void>;
  openWebRTC: () => Promise<Peer>;
  restartIce: (peer: Peer) => Promise<void>;
}

/**
 * Keeps a room's connection working: with an ICE restart (which keeps the keys and costs about 200 ms of audio), then
 * with a new connection through `join`. One attempt runs at a time.
 */
export class Recovery {
  /** Recovery is waiting for signaling: `resume` runs after the reconnect. */
  isDeferred = false;
  readonly #handlers: MediaHandlers;
  readonly #media: Recoverable;
  readonly #fallback: Fallback;
  #peer: Connection | undefined;
  #monitor: Monitor | undefined;
  #attempt: Promise<void> | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #restartedAt = -Infinity;
  #failures = 0;
  #closed = false;

  constructor(handlers: MediaHandlers, media: Recoverable) {
    this.#handlers = handlers;
    this.#media = media;
    this.#fallback = new Fallback(handlers.transports, {
      current: () => this.#peer,
      isSilent: () => this.#monitor?.isSilent === true,
      replace: () => void this.#replaceNext(),
      openWebRTC: media.openWebRTC,
      negotiateAhead: (offer) => handlers.negotiate({ ...offer, ahead: true }),
      switchTo: (peer) => this.#switchTo(peer),
    });
  }

  get isRunning(): boolean {
    return this.#attempt !== undefined;
  }

  /** Watches the connection that is in use, or none. */
  follow(peer: Connection | undefined): void {
    this.#peer = peer;
    this.#fallback.stop();
    this.#monitor?.close();
    this.#monitor = undefined;
    if (!(peer instanceof Peer)) return;
    this.#monitor = new Monitor(peer, {
      reach: (signal) => reach(this.#handlers.ready, signal),
      dead: () => this.#pathDied(),
    });
  }

  /** The connection in use has its answer, and must now connect in time. */
  expect(peer: Connection): void {
    this.isDeferred = false;
    this.#unlessConnected(CONNECT_TIMEOUT, () => this.failed());
    if (peer instanceof Peer) this.#fallback.expect(peer);
  }

  /** Joins an attempt in progress, or starts one. */
  run({ replace = false } = {}): Promise<void> {
    this.#attempt ??= whileReaching(this.#handlers.ready, () => {
      const peer = this.#restartable;
      return replace || !peer || this.#media.isOutdated() ? this.#replace() : this.#restart(peer);
    }).finally(() => (this.#attempt = undefined));
    return this.#attempt;
  }

  /** Runs deferred recovery after a rejoin without an offer. One in progress may yet fail on the old link. */
  resume(): void {
    if (this.#closed) return;
    if (this.#attempt) void this.#attempt.then(() => this.isDeferred && this.resume());
    else if (this.isDeferred || this.#peer?.state === "disconnected") void this.run();
  }

  async replaceIfOutdated(): Promise<void> {
    await this.#attempt;
    if (this.#media.isOutdated()) await this.run();
  }

  hint(hint: Hint): void {
    if (!this.#peer || hint === "offline") return;
    // After a network change the old path looks healthy for seconds. Other hints do not justify disturbing a working
    // connection.
    const moved = hint === "network" || hint === "online";
    const state = this.#media.state();
    if (moved) this.#fallback.networkChanged();
    if (moved || state !== "connected") void this.run({ replace: state === "failed" });
  }

  peerChanged(peer: Connection): void {
    if (peer !== this.#peer) return;
    switch (peer.state) {
      case "connected":
        clearTimeout(this.#timer);
        this.#failures = 0;
        this.#handlers.transports.worked(peer);
        if (!(peer instanceof Peer)) this.#fallback.seekReturn(peer);
        this.#media.setState("connected", undefined);
        break;
      case "disconnected":
        this.#media.setState("disconnected", "lost");
        this.#unlessConnected(DISCONNECTED_GRACE, () => void this.run());
        break;
      case "failed":
        if (!this.#restartable && this.#media.state() === "connected") this.#media.setState("disconnected", "lost");
        if (!peer.everConnected) this.#handlers.transports.failed(peer);
        void this.run({ replace: !peer.everConnected });
        break;
      case "new":
      case "connecting":
      case "closed":
        break;
    }
  }

  /** Reports the problem, and tries a new connection after a backoff. */
  failed(problem: MediaProblem = this.#peer?.everConnected ? "lost" : "blocked"): void {
    if (this.#closed) return;
    if (this.#peer && problem !== "rejected") this.#handlers.transports.failed(this.#peer);
    this.#media.setState("failed", problem);
    const delay = RETRIES[Math.min(this.#failures++, RETRIES.length - 1)] as number;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.run({ replace: true }), delay);
  }

  close(): void {
    this.#closed = true;
    clearTimeout(this.#timer);
  }

  /** The connection, if an ICE restart can repair it. */
  get #restartable(): Peer | undefined {
    return this.#peer instanceof Peer && !this.#peer.cutOff ? this.#peer : undefined;
  }

  /** In other states, recovery is under way. */
  #pathDied(): void {
    const isRestarting = performance.now() - this.#restartedAt <= ICE_RESTART_GRACE;
    if (this.#peer?.state === "connected" && !isRestarting) void this.run();
  }

  #unlessConnected(timeout: number, onTimeout: () => void): void {
    clearTimeout(this.#timer);
    if (this.#closed) return;
    this.#timer = setTimeout(() => {
      if (this.#peer?.state !== "connected") onTimeout();
    }, timeout);
  }

  /** Replaces the connection after any attempt in progress, unless that does. */
  async #replaceNext(): Promise<void> {
    const peer = this.#peer;
    await this.#attempt;
    if (peer === this.#peer) await this.run({ replace: true });
  }

  /** Moves to a connection that the server holds. Nothing else replaces the connection meanwhile. */
  async #switchTo(peer: Peer): Promise<boolean> {
    if (this.#attempt || this.#media.isAdopting()) return false;
    const switching = this.#handlers.join({ keepMedia: true }).then(async (answered) => {
      if (answered.keptMedia) await this.#media.adopt(peer, answered);
      return answered.keptMedia === true;
    });
    const finish = () => void (this.#attempt = undefined);
    // The WebSocket may have failed meanwhile.
    this.#attempt = switching.then(finish, finish).then(() => this.#peer && this.peerChanged(this.#peer));
    return switching;
  }

  async #restart(peer: Peer): Promise<void> {
    try {
      await this.#media.restartIce(peer);
      if (peer !== this.#peer) return;
      this.#restartedAt = performance.now();
      this.isDeferred = false;
      this.#fallback.expect(peer);
      this.#unlessConnected(ICE_RESTART_TIMEOUT, () => void this.run({ replace: true }));
    } catch (cause) {
      if (this.#closed || peer !== this.#peer) return;
      if (isSignalingDown(cause)) this.isDeferred = true;
      else await this.#replace();
    }
  }

  async #replace(): Promise<void> {
    const prepared = await this.#media.prepare();
    if (!prepared) return;
    try {
      const answered = await this.#handlers.join(prepared.description);
      // Not awaited: another attempt may be needed before it connects.
      void this.#media.adopt(prepared.peer, answered);
    } catch (cause) {
      prepared.peer.close();
      if (this.#closed) return;
      if (isSignalingDown(cause)) this.isDeferred = true;
      else this.failed("rejected");
    }
  }
}
