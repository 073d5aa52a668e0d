import { backoff, type Refusal, StatusError } from "./request";
import type { StatusFeed } from "./status-feed";
import { NoMedia, type Reception, type Transport } from "./transport";

export type Phase = "loading" | "ready" | "offAir" | "waiting" | "connecting" | "reconnecting" | "playing" | Refusal;

type Feed = Pick<StatusFeed, "status" | "refusal" | "lost" | "refresh">;

const refusedMs = 10_000;
/** How long playback outlasts a room that seems empty, as it does during a failover. */
const emptyGraceMs = 10_000;

/** Plays whenever the user wants it and the room is live: by the main transport, or else by the fallback. */
export class Player {
  /** The user has pressed Play. */
  wanted = false;
  /** Set while audio arrives. */
  reception: Reception | undefined;
  onchange = (): void => undefined;
  readonly #feed: Feed;
  readonly #transports: { main: Transport; fallback: Transport };
  #attempt: AbortController | undefined;
  #retry: ReturnType<typeof setTimeout> | undefined;
  #empty: ReturnType<typeof setTimeout> | undefined;
  #refusal: Refusal | undefined;
  #failures = 0;
  #fallsBack = false;
  /** The fallback has played last, so Play need not wait for the main transport to fail again. */
  #fellBack = false;

  constructor(feed: Feed, transports: { main: Transport; fallback: Transport }) {
    this.#feed = feed;
    this.#transports = transports;
  }

  get phase(): Phase {
    const { status, refusal } = this.#feed;
    if (refusal) return refusal;
    if (!this.wanted) return status ? (status.live ? "ready" : "offAir") : "loading";
    if (status?.live === false) return this.#feed.lost ? "reconnecting" : "waiting";
    if (this.reception) return "playing";
    return this.#refusal ?? (this.#failures > 0 ? "reconnecting" : "connecting");
  }

  play(): void {
    if (this.wanted) return;
    this.wanted = true;
    this.#stop();
    this.#fallsBack = this.#fellBack;
    this.update();
  }

  /** Disconnects, so that the user does not count as a listener, and resumes live. */
  pause(): void {
    this.wanted = false;
    this.update();
  }

  /** Starts over with the main transport, without waiting for a retry. */
  restart(): void {
    this.#stop();
    this.update();
  }

  /** Call it whenever the feed has changed. */
  update(): void {
    const empty = this.#feed.status?.live === false;
    if (!this.wanted || this.#feed.refusal || this.#feed.status?.paused || (empty && !this.reception)) this.#stop();
    else if (empty) this.#empty ??= setTimeout(() => this.restart(), emptyGraceMs);
    else {
      clearTimeout(this.#empty);
      this.#empty = undefined;
      if (!this.#attempt && this.#retry === undefined) this.#start();
    }
    this.onchange();
  }

  #stop(): void {
    clearTimeout(this.#retry);
    clearTimeout(this.#empty);
    this.#attempt?.abort();
    this.#attempt = this.#retry = this.#empty = this.#refusal = this.reception = undefined;
    [this.#failures, this.#fallsBack] = [0, false];
  }

  #start(): void {
    const { signal } = (this.#attempt = new AbortController());
    const transport = this.#fallsBack ? this.#transports.fallback : this.#transports.main;
    transport(signal, (reception) => {
      [this.reception, this.#refusal, this.#failures] = [reception, undefined, 0];
      this.#fellBack = this.#fallsBack;
      this.onchange();
    }).catch((error: unknown) => signal.aborted || this.#recover(error));
  }

  #recover(error: unknown): void {
    // The browser wants another gesture.
    if (error instanceof Error && error.name === "NotAllowedError") return this.pause();
    const fallsBack = error instanceof NoMedia && !this.#fallsBack;
    if (this.reception) this.#feed.refresh();
    this.#refusal = error instanceof StatusError ? error.refusal : undefined;
    const delay = fallsBack ? 0 : this.#refusal ? refusedMs : backoff(this.#failures++);
    this.#attempt = this.reception = undefined;
    this.#fallsBack = fallsBack;
    this.#retry = setTimeout(() => {
      this.#retry = undefined;
      this.update();
    }, delay);
    this.update();
  }
}
