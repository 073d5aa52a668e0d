/** Notices a dead media path seconds before the browser reports `disconnected`. Durations are in milliseconds. */

/** Cumulative counters of the selected candidate pair and the microphone. */
export interface PathCounters {
  /** RTP and RTCP. */
  readonly bytesReceived: number;
  /** STUN, in browsers that report it. */
  readonly responsesReceived: number;
  readonly requestsSent: number;
  readonly packetsSent: number;
  readonly roundTrip: number;
}

export interface WatchdogHandlers {
  /**
   * Resolves once the server has responded through signaling, with whether that took a new connection. `signal` aborts
   * when media arrives again.
   */
  reach: (signal: AbortSignal) => Promise<{ reconnected: boolean }>;
  /** The server is reachable, but not on the media path. Called at most once per silence. */
  dead: () => void;
}

/** The server sends a receiver report every second while it receives anything. */
const SUSPECT_AFTER = 1_400;
/**
 * The silence that counts as evidence while responses are due. After sparse packets it is three missing reports. After
 * a stream it is shorter: libwebrtc leaves a UDP pair for TCP only once that has been receiving for a second
 * (`receiving_switching_delay`), so the ICE restart must come early.
 */
const DEAD_AFTER = { sparse: 2_900, stream: 1_900 };
/** Data in consecutive samples is a stream. */
const STREAM_GAP = 750;
/** How long after the start of a silence samples stay frequent. */
const ALERT_FOR = 6_000;
/** Data that arrived twice within this time is expected to continue. */
const STEADY_WITHIN = 2_500;
/**
 * After 2.5 s of silence libwebrtc sends a check every 48 ms (`p2p_constants`), so this many without a response are
 * evidence even in a silent room.
 */
const UNANSWERED_CHECKS = 4;
/** Added to the RTT when waiting for a response. It also lets media follow signaling after a stall or an outage. */
const MARGIN = 150;
/** A longer gap between samples is a frozen page, not silence. Background tabs run timers once a second. */
const MAX_STEP = 1_100;
/** Each silence that ends by itself marks a lossy path, and extends all waits for a while. */
const LOSSY = { step: 750, max: 3_000, lasts: 60_000 };
/** The minimum time between two verdicts. It doubles while they keep coming. */
const COOLDOWN = { first: 5_000, max: 60_000 };

/** A silence that is being investigated. Times count from its start. */
interface Suspicion {
  readonly abort: AbortController;
  reached?: { at: number; reconnected: boolean };
  reported?: true;
}

/** The state of one connection. It holds no timers. */
export class Watchdog {
  readonly #handlers: WatchdogHandlers;
  /** The counters when something last arrived. */
  #heard: PathCounters | undefined;
  #sampledAt = 0;
  /** When data arrived, the last two times. */
  #dataAt: readonly [number, number] = [-Infinity, -Infinity];
  #steady = false;
  #silence = 0;
  /** The silence at which each unanswered check was noticed. */
  #checks: number[] = [];
  /** Whether packets that call for a response were sent during the silence. */
  #responseDue = false;
  #suspicion: Suspicion | undefined;
  #lossy = { extra: 0, until: 0 };
  #cooldown = { duration: 0, until: -Infinity };

  constructor(handlers: WatchdogHandlers) {
    this.#handlers = handlers;
  }

  /** Whether a verdict may be near, so that samples should be frequent. */
  get alert(): boolean {
    return this.#suspicion !== undefined && !this.#suspicion.reported && this.#silence < ALERT_FOR;
  }

  /** Whether nothing has arrived since `dead` was called. */
  get isSilent(): boolean {
    return this.#suspicion?.reported === true;
  }

  update(now: number, counters: PathCounters): void {
    const heard = this.#heard;
    const step = Math.min(now - this.#sampledAt, MAX_STEP);
    this.#sampledAt = now;
    if (heard?.bytesReceived !== counters.bytesReceived || heard.responsesReceived !== counters.responsesReceived)
      return this.#arrived(now, counters);

    const silence = (this.#silence += step);
    const unanswered = Math.min(counters.requestsSent - heard.requestsSent, UNANSWERED_CHECKS);
    while (this.#checks.length < unanswered) this.#checks.push(silence);
    const extra = now < this.#lossy.until ? this.#lossy.extra : 0;
    const wait = counters.roundTrip + MARGIN + extra;
    const overdue = (checks: number) => silence >= (this.#checks[checks - 1] ?? Infinity) + wait;
    const sending = this.#steady && counters.packetsSent > heard.packetsSent;
    this.#responseDue = sending || overdue(1);
    if (silence >= SUSPECT_AFTER + extra && (this.#steady || overdue(1))) this.#suspicion ??= this.#suspect();

    const suspicion = this.#suspicion;
    if (!suspicion?.reached || suspicion.reported || now < this.#cooldown.until) return;
    const { at, reconnected } = suspicion.reached;
    const deadAfter = this.#dataAt[1] - this.#dataAt[0] <= STREAM_GAP ? DEAD_AFTER.stream : DEAD_AFTER.sparse;
    const evident = overdue(UNANSWERED_CHECKS) || (this.#steady && this.#responseDue && silence >= deadAfter + wait);
    if (!reconnected && !(evident && silence >= at + MARGIN)) return;
    suspicion.reported = true;
    const last = now - this.#cooldown.until < COOLDOWN.max ? this.#cooldown.duration : 0;
    const duration = Math.min(Math.max(2 * last, COOLDOWN.first), COOLDOWN.max);
    this.#cooldown = { duration, until: now + duration };
    this.#handlers.dead();
  }

  close(): void {
    this.#suspicion?.abort.abort();
    this.#suspicion = undefined;
  }

  #arrived(now: number, counters: PathCounters): void {
    if (this.#suspicion && !this.#suspicion.reported && this.#responseDue) {
      const extra = now < this.#lossy.until ? this.#lossy.extra : 0;
      this.#lossy = { extra: Math.min(extra + LOSSY.step, LOSSY.max), until: now + LOSSY.lasts };
    }
    this.close();
    if (counters.bytesReceived !== this.#heard?.bytesReceived) this.#dataAt = [this.#dataAt[1], now];
    this.#steady = now - this.#dataAt[0] <= STEADY_WITHIN;
    this.#heard = counters;
    this.#silence = 0;
    this.#checks = [];
  }

  #suspect(): Suspicion {
    const suspicion: Suspicion = { abort: new AbortController() };
    this.#handlers.reach(suspicion.abort.signal).then(
      ({ reconnected }) => (suspicion.reached = { at: this.#silence, reconnected }),
      () => undefined, // the browser's `disconnected` follows
    );
    return suspicion;
  }
}
