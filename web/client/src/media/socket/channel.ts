import { dial } from "../../connection/socket.js";
import type { Bytes } from "../../encryption/crypto/bytes.js";
import { Flow } from "./flow.js";

const SUBPROTOCOL = "hubbub.media.v1";
/** Milliseconds without a message that count as an interruption. The server sends one every second. */
const SILENCE_TIMEOUT = 2_500;
/**
 * Milliseconds for signaling to replace or close a connection that the server has closed on purpose. No other failure
 * is reported sooner after the start, which paces the attempts.
 */
const GRACE = 2_000;
const NORMAL_CLOSURE = 1000;

export interface ChannelHandlers {
  /** `state` changed. */
  changed: () => void;
  packet: (packet: Bytes) => void;
}

/** One WebSocket that carries RTP. It opens at once, and connects when it is given the answer's ticket. */
export class Channel {
  readonly #socket: WebSocket;
  readonly #handlers: ChannelHandlers;
  readonly #flow = new Flow();
  readonly #began = performance.now();
  #state: RTCPeerConnectionState = "new";
  #ticket = "";
  #heardAt = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(url: string, handlers: ChannelHandlers) {
    this.#handlers = handlers;
    this.#socket = dial(url, SUBPROTOCOL);
    this.#socket.binaryType = "arraybuffer";
    this.#socket.onopen = () => this.#state === "connecting" && this.#socket.send(this.#ticket);
    this.#socket.onmessage = ({ data }: MessageEvent<ArrayBuffer>) => this.#receive(new Uint8Array(data));
    this.#socket.onclose = ({ code }) => this.#fail(code === NORMAL_CLOSURE ? GRACE : GRACE - this.#now());
  }

  get state(): RTCPeerConnectionState {
    return this.#state;
  }

  /** In milliseconds. */
  get roundTrip(): number | undefined {
    return this.#flow.roundTrip;
  }

  /** Only the first call counts. */
  connect(ticket: string): void {
    if (this.#state !== "new") return;
    this.#ticket = ticket;
    if (this.#socket.readyState === WebSocket.OPEN) this.#socket.send(ticket);
    this.#setState("connecting");
  }

  /** Returns false if the packet was dropped. */
  send(packet: Bytes): boolean {
    const isUsable = this.#state === "connected" && this.#socket.readyState === WebSocket.OPEN;
    if (!isUsable || this.#flow.congested) return false;
    this.#socket.send(this.#flow.write(this.#now(), packet));
    return true;
  }

  /** Ends the connection as if the network had. */
  abort(): void {
    this.#fail(GRACE - this.#now());
  }

  close(): void {
    this.#state = "closed";
    this.#release();
  }

  #now(): number {
    return Math.floor(performance.now() - this.#began) + 1;
  }

  #receive(message: Bytes): void {
    this.#heardAt = this.#now();
    const packets = this.#flow.read(this.#heardAt, message);
    if (!packets) return this.abort();
    if (this.#flow.owesAcknowledgement) this.#socket.send(this.#flow.write(this.#heardAt));
    if (this.#state !== "connected") {
      this.#watchSilence();
      this.#setState("connected");
    }
    for (const packet of packets) this.#handlers.packet(packet);
  }

  #watchSilence(): void {
    const left = this.#heardAt + SILENCE_TIMEOUT - this.#now();
    if (left > 0) this.#timer = setTimeout(() => this.#watchSilence(), left);
    else this.#setState("disconnected");
  }

  #fail(after: number): void {
    if (this.#state === "closed") return;
    this.#release();
    this.#timer = setTimeout(() => this.#setState("failed"), after);
  }

  #release(): void {
    clearTimeout(this.#timer);
    this.#socket.onopen = this.#socket.onmessage = this.#socket.onclose = null;
    // Browsers log an error for a socket that is closed while it opens.
    if (this.#socket.readyState === WebSocket.CONNECTING) this.#socket.onopen = () => this.#socket.close();
    else this.#socket.close(NORMAL_CLOSURE);
  }

  #setState(state: RTCPeerConnectionState): void {
    this.#state = state;
    this.#handlers.changed();
  }
}
