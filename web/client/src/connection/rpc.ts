import { HubbubError } from "../core/errors.js";
import { keyRefusal } from "../keylink/guard.js";
import type { Method, Params, Result, ServerNotification } from "./rpc-types.js";

/** A JSON-RPC 2.0 error object, as the server sends it. */
interface WireError {
  code: number;
  message: string;
  data?: Record<string, unknown>;
}

interface Frame {
  id?: number | null;
  method?: string;
  params?: unknown;
  result?: unknown;
  error?: WireError;
}

interface Pending {
  method: string;
  resolve: (result: never) => void;
  reject: (error: HubbubError) => void;
  timer: ReturnType<typeof setTimeout>;
}

/** How a connection closed. The code is 1006 if no close frame was received (RFC 6455, section 7.1.5). */
export interface Closed {
  code: number;
  reason: string;
  /** Whether the socket ever opened. */
  opened: boolean;
}

export interface RpcHandlers {
  notification: (...notification: ServerNotification) => void;
  closed: (how: Closed) => void;
}

const REQUEST_TIMEOUT = 10_000;
/** In bytes. The server closes the connection after a larger frame (docs/reference/limits.md). */
const MAX_FRAME = 65_536;
/** How long `discard` lets a handshake continue. It holds up other WebSockets to the host (RFC 6455, section 4.1). */
const DISCARD_TIMEOUT = 2_000;
/** `WebSocket.OPEN` */
const OPEN = 1;

/**
 * JSON-RPC 2.0 over one WebSocket. Requests may be concurrent, and are queued until the socket opens. It does not
 * reconnect, and sends no room key without consent.
 */
export class RpcConnection {
  readonly #socket: WebSocket;
  readonly #handlers: RpcHandlers;
  readonly #pending = new Map<number, Pending>();
  readonly #unsent: string[] = [];
  #lastId = 0;
  #opened = false;
  #closed: Closed | undefined;
  #lastFrameAt = 0;

  constructor(socket: WebSocket, handlers: RpcHandlers) {
    this.#socket = socket;
    this.#handlers = handlers;
    this.#opened = socket.readyState === OPEN;
    socket.onopen = () => {
      this.#opened = true;
      for (const text of this.#unsent.splice(0)) socket.send(text);
    };
    socket.onmessage = (event: MessageEvent) => {
      this.#lastFrameAt = performance.now();
      if (typeof event.data === "string") this.#receive(event.data);
    };
    socket.onclose = (event: CloseEvent) => this.#finish(event.code, event.reason);
  }

  get closed(): Closed | undefined {
    return this.#closed;
  }

  /** The `performance.now()` of the last received frame, or 0. */
  get lastFrameAt(): number {
    return this.#lastFrameAt;
  }

  /**
   * Rejects with the server's error, with `timeout` after `timeout` milliseconds, or with `disconnected` if the
   * connection closes first. A request that exceeds the frame limit is not sent, and rejects with `too_large`.
   */
  request<M extends Method>(method: M, params: Params<M>, timeout = REQUEST_TIMEOUT): Promise<Result<M>> {
    return new Promise((resolve, reject) => {
      if (this.#closed) return reject(lost(method, this.#closed));
      const id = this.#lastId + 1;
      const text = JSON.stringify({ jsonrpc: "2.0", id, method, params });
      const refusal = keyRefusal(method, params) ?? sizeRefusal(method, text);
      if (refusal) return reject(refusal);
      this.#lastId = id;
      const timer = setTimeout(() => {
        this.#pending.delete(id);
        reject(new HubbubError(0, "timeout", `${method} timed out after ${timeout} ms`));
      }, timeout);
      this.#pending.set(id, { method, resolve, reject, timer });
      this.#send(text);
    });
  }

  /** Sends a notification, which has no response. One that holds a room key or is too large is dropped. */
  notify<M extends Method>(method: M, params: Params<M>): void {
    const text = JSON.stringify({ jsonrpc: "2.0", method, params });
    if (!this.#closed && !keyRefusal(method, params) && !sizeRefusal(method, text)) this.#send(text);
  }

  /**
   * Closes the socket and calls `handlers.closed` synchronously, since the peer may be unreachable. Browsers allow only
   * codes 1000 and 3000–4999.
   */
  close(code: number, reason: string): void {
    if (this.#closed) return;
    try {
      this.#socket.close(code, reason);
    } finally {
      this.#finish(code, reason);
    }
  }

  /** Like `close`, but lets a handshake finish first: browsers log an error for an interrupted one. */
  discard(code: number, reason: string): void {
    if (this.#opened || this.#closed) return this.close(code, reason);
    this.#finish(code, reason);
    const close = () => {
      clearTimeout(timer);
      this.#socket.close(code, reason);
    };
    const timer = setTimeout(close, DISCARD_TIMEOUT);
    this.#socket.onopen = close;
  }

  #send(text: string): void {
    if (!this.#opened) this.#unsent.push(text);
    // Sending on a closing socket logs a console error. Its close event follows shortly.
    else if (this.#socket.readyState === OPEN) this.#socket.send(text);
  }

  #receive(text: string): void {
    let frame: Frame;
    try {
      frame = JSON.parse(text) as Frame;
    } catch {
      return; // a lost response surfaces as a timeout
    }
    if (frame === null || typeof frame !== "object") return;
    if (typeof frame.method === "string") {
      const params = typeof frame.params === "object" && frame.params !== null ? frame.params : {};
      // The server is trusted to follow the protocol, so params are not validated.
      this.#handlers.notification(...([frame.method, params] as ServerNotification));
      return;
    }
    const pending = typeof frame.id === "number" ? this.#pending.get(frame.id) : undefined;
    if (!pending) return;
    this.#pending.delete(frame.id as number);
    clearTimeout(pending.timer);
    if (frame.error) pending.reject(fromWire(frame.error));
    else pending.resolve(frame.result as never);
  }

  #finish(code: number, reason: string): void {
    if (this.#closed) return;
    const how = (this.#closed = { code, reason, opened: this.#opened });
    const socket = this.#socket;
    socket.onopen = socket.onmessage = socket.onclose = null;
    this.#unsent.length = 0;
    for (const pending of this.#pending.values()) {
      clearTimeout(pending.timer);
      pending.reject(lost(pending.method, how));
    }
    this.#pending.clear();
    this.#handlers.closed(how);
  }
}

function sizeRefusal(method: string, frame: string): HubbubError | undefined {
  const bytes = new TextEncoder().encode(frame).length;
  if (bytes <= MAX_FRAME) return undefined;
  const message = `${method} request has ${bytes} bytes, must be at most ${MAX_FRAME}`;
  return new HubbubError(413, "too_large", message, { reason: "too_large" });
}

function fromWire(error: WireError): HubbubError {
  const data = error.data ?? {};
  const reason = typeof data["reason"] === "string" ? data["reason"] : "protocol";
  return new HubbubError(error.code, reason, error.message, data);
}

/** Includes the close code and reason in `data`, for the reconnect policy. */
function lost(method: string, how: Closed): HubbubError {
  const data = { closeCode: how.code, closeReason: how.reason };
  if (!how.opened)
    return new HubbubError(0, "unreachable", "server is unreachable or does not allow this page's origin", data);
  return new HubbubError(0, "disconnected", `connection closed during ${method}`, data);
}
