import { openSocket } from "@hubbub/client";

/** Milliseconds for which a socket is used. The server waits 15 s for its `connect`. */
const lifetime = 12_000;

/** A signaling socket that is opened in the lobby, so that Join need not wait for its handshakes. */
export class EarlySocket {
  #socket: WebSocket | undefined;
  #until = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;
  readonly #open: () => WebSocket;

  constructor(open = () => openSocket()) {
    this.#open = open;
  }

  renew(): void {
    this.close();
    this.#socket = this.#open();
    this.#until = Date.now() + lifetime;
    this.#timer = setTimeout(() => this.close(), lifetime);
  }

  /** Hands the socket over, unless it has expired. Timers do not run while a device sleeps. */
  take(): WebSocket | undefined {
    if (Date.now() > this.#until) this.close();
    const socket = this.#socket;
    this.#socket = undefined;
    return socket;
  }

  close(): void {
    const socket = this.#socket;
    this.#socket = undefined;
    clearTimeout(this.#timer);
    // Browsers log an error for an interrupted handshake.
    if (socket && socket.readyState === socket.CONNECTING) socket.onopen = () => socket.close(1000);
    else socket?.close(1000);
  }
}
