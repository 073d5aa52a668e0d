import { readEvents } from "./events";
import { backoff, type Refusal, StatusError } from "./request";

/** An event of `GET /v1/listen/{room}/events`. */
export interface ShowStatus {
  readonly title: string;
  readonly live: boolean;
  /** The host has paused the link. */
  readonly paused?: boolean;
  /** The video's codec, as in SDP. */
  readonly video?: string;
  readonly showSpeakers?: boolean;
  readonly speakers?: readonly { readonly name?: string; readonly phone?: boolean }[];
}

/** The server repeats the status every 15 s. */
const silenceMs = 40_000;
const refusedMs = 10_000;
const pollMs = 10_000;
const failuresUntilLost = 4;
/** During a failover, a node may not know an ephemeral room's link for a moment. */
const revokedRetriesMs = [2000, 5000, 15_000];

/** Follows a room's status, and reconnects by itself. It does not count as a listener. */
export class StatusFeed {
  /** The last one received. */
  status: ShowStatus | undefined;
  /** Never "full": a page without a feed can still play. */
  refusal: Refusal | undefined;
  onchange = (): void => undefined;
  readonly #url: string;
  #connection: AbortController | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #failures = 0;
  #continuous = false;

  constructor(url: string) {
    this.#url = url;
  }

  /** The server has not been reached for some seconds. */
  get lost(): boolean {
    return this.#failures >= failuresUntilLost;
  }

  /**
   * Starts following, unless it does so already. Unless `continuous`, it polls: with HTTP/1.1 a browser has six
   * connections to a host, which a few idle pages would use up.
   */
  open(continuous: boolean): void {
    if (this.#connection && continuous === this.#continuous) return;
    this.#continuous = continuous;
    this.refresh();
  }

  /** Replaces the connection, which may have died silently. */
  refresh(): void {
    this.#failures = 0;
    this.#connect();
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#connection?.abort();
    this.#connection = undefined;
  }

  #connect(): void {
    this.close();
    const { signal } = (this.#connection = new AbortController());
    void this.#read(signal)
      .catch((error: unknown) => error)
      .then((error) => signal.aborted || this.#retry(error instanceof StatusError ? error.refusal : undefined));
  }

  #connectIn(ms: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#connect(), ms);
  }

  async #read(signal: AbortSignal): Promise<void> {
    this.#connectIn(silenceMs);
    await readEvents<ShowStatus>(this.#url, signal, (events) => {
      this.#connectIn(silenceMs);
      const last = events.at(-1);
      if (last === undefined) return;
      this.status = last;
      [this.refusal, this.#failures] = [undefined, 0];
      if (!this.#continuous) {
        this.status = { ...this.status, speakers: [] };
        this.#connection?.abort();
        this.#connectIn(pollMs);
      }
      this.onchange();
    });
  }

  #retry(refusal: Refusal | undefined): void {
    if (refusal === "revoked" && this.refusal !== refusal) this.#failures = 0;
    const failures = this.#failures++;
    const delay = refusal === "revoked" ? revokedRetriesMs[failures] : refusal ? refusedMs : backoff(failures);
    if (delay === undefined) this.close();
    else this.#connectIn(delay);
    if (refusal && refusal !== "full") this.refusal = refusal;
    if (this.status) this.status = { ...this.status, speakers: [] };
    this.onchange();
  }
}
