import { WebSocket as NodeSocket } from "ws";
import type { Attachment } from "./media.ts";

interface Frame {
  id?: number;
  method?: string;
  params?: { offer?: string; resume?: string; aside?: string; room?: string; ahead?: true };
  result?: { participant?: { id: string }; keptMedia?: true; answer?: string; aside?: { id: string } };
}

export interface SocketHost {
  /** Runs an event on the page, unless that is asleep or gone. */
  deliver: (event: () => void) => void;
  isOnline: () => boolean;
  /** Whether the server has forgotten the session that the page is about to resume. */
  hasExpired: () => boolean;
  /** The page's last accepted offer for a room, which identifies the connection of `keptMedia`. */
  lastOffer: { sdp: string };
  /** The server has accepted an offer. */
  attached: (offer: string, answer: string | undefined, to: Attachment) => void;
  /** A frame arrived while the session was in `room`. */
  received: (text: string, room: string | undefined) => void;
}

/** A page's WebSocket to the real server. It records what the server says, independently of the library. */
export class ModelSocket {
  onopen: (() => void) | null = null;
  onmessage: ((event: { data: string }) => void) | null = null;
  onclose: ((event: { code: number; reason: string }) => void) | null = null;
  readyState = 0;
  readonly #host: SocketHost;
  readonly #socket: (WebSocket & { terminate?: () => void }) | undefined;
  readonly #requests = new Map<number, Frame>();
  readonly #probes = new Map<number, (participant: string | undefined) => void>();
  #room: string | undefined;
  #lastProbe = 0;

  constructor(url: string, protocol: string, host: SocketHost) {
    this.#host = host;
    if (!host.isOnline()) {
      setImmediate(() => this.#closed(1006, ""));
      return;
    }
    const socket = (this.#socket = new NodeSocket(url, protocol));
    socket.onopen = () => {
      this.readyState = 1;
      host.deliver(() => this.onopen?.());
    };
    socket.onmessage = ({ data }: MessageEvent<string>) => this.#receive(data);
    socket.onclose = ({ code, reason }) => this.#closed(code, reason);
    socket.onerror = () => {}; // `close` follows
  }

  get isBusy(): boolean {
    return this.readyState !== 3 && (this.readyState !== 1 || this.#requests.size > 0);
  }

  send(text: string): void {
    const frame = JSON.parse(text) as Frame;
    if (frame.method === "connect" && this.#host.hasExpired()) delete frame.params?.resume;
    // A whisper's response waits for its recipient.
    if (frame.id !== undefined && frame.method !== "whisper") this.#requests.set(frame.id, frame);
    this.#socket?.send(JSON.stringify(frame));
  }

  close(code: number, reason: string): void {
    if (this.readyState === 3) return;
    this.readyState = 2;
    this.#socket?.close(code, reason);
  }

  /** Breaks the connection without a close frame. */
  cut(): void {
    this.#socket?.terminate?.();
  }

  /** Asks the server for the session's participant. */
  participant(): Promise<string | undefined> {
    if (this.readyState !== 1) return Promise.resolve(undefined);
    const id = --this.#lastProbe;
    this.#socket?.send(JSON.stringify({ jsonrpc: "2.0", id, method: "update", params: {} }));
    return new Promise((resolve) => this.#probes.set(id, resolve));
  }

  #receive(text: string): void {
    const { id = 0, result } = JSON.parse(text) as Frame;
    const probe = this.#probes.get(id);
    if (probe) return probe(result?.participant?.id);
    const { method, params: { offer = "", room, aside, ahead } = {} } = this.#requests.get(id) ?? {};
    this.#requests.delete(id);
    if (result && offer && (ahead || method === "join")) this.#host.lastOffer.sdp = offer;
    if (result?.participant && room !== undefined) {
      this.#room = room;
      this.#host.attached(result.keptMedia ? this.#host.lastOffer.sdp : offer, result.answer, {
        room,
        participant: result.participant.id,
      });
    } else if (result && (method === "aside" || method === "join_aside")) {
      this.#host.attached(offer, result.answer, { whisper: aside ?? result.aside?.id ?? "" });
    }
    this.#host.received(text, this.#room);
    this.#host.deliver(() => this.onmessage?.({ data: text }));
  }

  #closed(code: number, reason: string): void {
    this.readyState = 3;
    for (const resolve of this.#probes.values()) resolve(undefined);
    this.#host.deliver(() => this.onclose?.({ code, reason }));
  }
}
