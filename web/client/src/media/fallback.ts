import type { Connection, Offer } from "./transport/connection.js";
import type { Peer } from "./peer.js";
import { FALLBACK_DELAY, type Transports } from "./transports.js";

/** Milliseconds between attempts to return to WebRTC. The last one repeats. */
const RETRIES = [0, 5_000, 15_000, 30_000, 60_000, 120_000];
const CONNECT_TIMEOUT = 10_000;

export interface FallbackHandlers {
  /** The connection in use. */
  current: () => Connection | undefined;
  /** Whether its packets have stopped, although the browser still calls it connected. */
  isSilent: () => boolean;
  /** Replaces it with a new connection. */
  replace: () => void;
  /** Opens a WebRTC connection that could replace it. */
  openWebRTC: () => Promise<Peer>;
  /** Has the server answer an offer, and hold that connection outside the room. */
  negotiateAhead: (offer: Offer) => Promise<{ answer: string }>;
  /** Moves the room to that connection, and resolves with whether it has. */
  switchTo: (peer: Peer) => Promise<boolean>;
}

/**
 * Moves a room to a WebSocket when WebRTC does not connect, and back when it does. WebRTC is tried beside the WebSocket,
 * so a failed attempt costs no audio.
 */
export class Fallback {
  readonly #transports: Transports;
  readonly #handlers: FallbackHandlers;
  /** The connection that a timer or an attempt is pending for. */
  #watched: Connection | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #candidate: Peer | undefined;
  /** It does not start over after a return, so that a path which keeps failing is tried ever less often. */
  #attempts = 0;

  constructor(transports: Transports, handlers: FallbackHandlers) {
    this.#transports = transports;
    this.#handlers = handlers;
  }

  /** WebRTC has begun to connect, or to restart ICE. */
  expect(peer: Peer): void {
    this.#watch(peer, FALLBACK_DELAY, () => this.#fallBackUnlessUp(peer));
  }

  /** A WebSocket has connected. */
  seekReturn(socket: Connection): void {
    const delay = RETRIES[Math.min(this.#attempts, RETRIES.length - 1)]!;
    this.#watch(socket, delay, () => this.#tryWebRTC(socket));
  }

  /** On another network, WebRTC is worth trying at once. */
  networkChanged(): void {
    this.#attempts = 0;
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#candidate?.close();
    this.#watched = this.#candidate = undefined;
  }

  #watch(connection: Connection, delay: number, then: () => Promise<void>): void {
    if (connection === this.#watched) return;
    this.stop();
    this.#watched = connection;
    this.#timer = setTimeout(() => void then(), delay);
  }

  async #fallBackUnlessUp(peer: Peer): Promise<void> {
    this.#watched = undefined;
    const { current, isSilent, replace } = this.#handlers;
    const isDown = () => peer === current() && (!peer.hasPath || isSilent());
    if (!isDown() || !(await this.#transports.canFallBack()) || !isDown()) return;
    this.#transports.failed(peer);
    replace();
  }

  async #tryWebRTC(socket: Connection): Promise<void> {
    const { current, openWebRTC, negotiateAhead, switchTo } = this.#handlers;
    this.#attempts++;
    const peer = await openWebRTC().catch(() => undefined);
    if (!peer) return; // the browser has no WebRTC
    if (socket !== this.#watched) return peer.close();
    this.#candidate = peer;
    try {
      await peer.accept((await negotiateAhead(await peer.offer())).answer);
      await peer.settled(CONNECT_TIMEOUT);
      if (peer !== this.#candidate) return;
      this.#candidate = undefined;
      if (peer.state === "connected" && socket === current() && (await switchTo(peer))) return;
    } catch {
      // Signaling is down, or the room was left.
    }
    peer.close();
    if (socket !== this.#watched) return;
    this.stop();
    this.seekReturn(socket);
  }
}
