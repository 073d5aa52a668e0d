import type { Session } from "../connection/session.js";
import type { ConnectionCipher } from "../encryption/frames/frame-worker.js";
import type { Connection } from "./transport/connection.js";
import { loadSocket } from "./load-socket.js";
import { Peer } from "./peer.js";

/** Milliseconds until the fallback to a WebSocket, if WebRTC has not reached the server. */
export const FALLBACK_DELAY = 3_000;

export interface TransportsParts {
  configuration: () => Promise<RTCConfiguration>;
  /** The signaling URL and the `webSocketVoice` of `connect`, or undefined if the node has none. */
  webSocket: () => { url: string; mode: "auto" | "first" } | undefined;
}

/** What a new connection carries. */
export interface Layout {
  readonly slots: number;
  /** Undefined starts without video. */
  readonly videoSlots?: number | undefined;
  readonly newCipher: () => ConnectionCipher | undefined;
  readonly changed: (connection: Connection) => void;
}

type SocketModule = Awaited<ReturnType<typeof loadSocket>>;

/** Opens a client's media connections, with the transport that has worked last. */
export class Transports {
  readonly #parts: TransportsParts;
  #experience: "none" | "webRTCWorks" | "webRTCFailed" | "webSocketFailed" = "none";
  #unsupported = false;
  #workletFailures = 0;

  constructor(parts: TransportsParts) {
    this.#parts = parts;
  }

  static of(session: Session): Transports {
    return new Transports({
      configuration: async () => ({ iceServers: [...(await session.relays())] }),
      webSocket: () => session.welcome.webSocketVoice && { url: session.url, mode: session.welcome.webSocketVoice },
    });
  }

  /** Whether the next connection would use a WebSocket. */
  get prefersWebSocket(): boolean {
    const mode = this.#unsupported ? undefined : this.#parts.webSocket()?.mode;
    if (this.#experience === "none") return mode === "first";
    return this.#experience === "webRTCFailed" && mode !== undefined;
  }

  /** Whether a WebSocket was needed, and this browser or page cannot carry voice over one. */
  get unsupported(): boolean {
    return this.#unsupported;
  }

  configuration(): Promise<RTCConfiguration> {
    return this.#parts.configuration();
  }

  /** Notes that a connection has connected. */
  worked(connection: Connection): void {
    if (connection instanceof Peer) this.#experience = "webRTCWorks";
  }

  /** Notes that a connection has not connected, so that the next one tries the other transport. */
  failed(connection: Connection): void {
    this.#experience = connection instanceof Peer ? "webRTCFailed" : "webSocketFailed";
  }

  /** Whether to give up on WebRTC before it has timed out. It gets its full time once a WebSocket has failed too. */
  async canFallBack(): Promise<boolean> {
    return this.#experience !== "webSocketFailed" && (await this.#load()) !== undefined;
  }

  /** Rejects if the browser has neither transport. */
  async open(layout: Layout): Promise<Connection> {
    const preferred = this.prefersWebSocket ? await this.#openWebSocket(layout) : undefined;
    if (preferred) return preferred;
    try {
      return await this.openWebRTC(layout);
    } catch (error) {
      const other = await this.#openWebSocket(layout);
      if (other) return other;
      throw error;
    }
  }

  /** Rejects if WebRTC is unsupported. */
  async openWebRTC({ slots, videoSlots, newCipher, changed }: Layout): Promise<Peer> {
    return new Peer(await this.configuration(), slots, videoSlots, changed, newCipher());
  }

  async #openWebSocket({ slots, newCipher, changed }: Layout): Promise<Connection | undefined> {
    const socket = await this.#load();
    const url = this.#parts.webSocket()?.url;
    if (!socket || url === undefined) return undefined;
    return new socket.SocketPeer({ url, slots, changed, cipher: newCipher(), unusable: () => this.#workletFailed() });
  }

  /** A download may work the next time, unlike a worklet that the page's Content Security Policy forbids. */
  #workletFailed(): void {
    this.#unsupported = ++this.#workletFailures > 1;
    this.#experience = "webSocketFailed";
  }

  async #load(): Promise<SocketModule | undefined> {
    if (this.#unsupported || !this.#parts.webSocket()) return undefined;
    this.#unsupported = typeof AudioEncoder === "undefined" || typeof AudioWorkletNode === "undefined";
    // A failed download is tried again with the next connection.
    const socket = this.#unsupported ? undefined : await loadSocket().catch(() => undefined);
    if (socket) this.#unsupported = !(await socket.isSupported().catch(() => false));
    return this.#unsupported ? undefined : socket;
  }
}
