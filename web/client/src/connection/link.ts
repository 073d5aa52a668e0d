import { HubbubError } from "../core/errors.js";
import { Heartbeat } from "./heartbeat.js";
import { CloseCode, SUBPROTOCOL, type ConnectResult } from "../core/protocol.js";
import { RpcConnection, type Closed } from "./rpc.js";
import type { Method, Params, Result, ServerNotification } from "./rpc-types.js";

export interface LinkHandlers {
  notification: (link: Link, ...notification: ServerNotification) => void;
  closed: (link: Link, how: Closed) => void;
}

const CONNECT_TIMEOUT = 10_000;

/** One signaling WebSocket with a completed `connect` and a heartbeat. A reconnect creates a new one. */
export class Link {
  readonly #rpc: RpcConnection;
  #heartbeat: Heartbeat | undefined;
  #welcome: ConnectResult | undefined;

  private constructor(url: string, handlers: LinkHandlers) {
    const socket = new WebSocket(url, SUBPROTOCOL);
    this.#rpc = new RpcConnection(socket, {
      notification: (...notification) => handlers.notification(this, ...notification),
      closed: (how) => {
        this.#heartbeat?.stop();
        handlers.closed(this, how);
      },
    });
  }

  /** Rejects with `unreachable`, `timeout`, `closed` (when aborted), or the server's refusal. */
  static async open(
    url: string,
    params: Params<"connect">,
    handlers: LinkHandlers,
    signal: AbortSignal,
  ): Promise<Link> {
    if (signal.aborted) throw new HubbubError(0, "closed", "connection attempt aborted");
    const link = new Link(url, handlers);
    const abort = () => link.abandon("aborted");
    signal.addEventListener("abort", abort, { once: true });
    try {
      link.#welcome = await link.#rpc.request("connect", params, CONNECT_TIMEOUT);
      link.#heartbeat = new Heartbeat(link.#rpc, () => link.abandon("heartbeat timeout"));
      return link;
    } catch (error) {
      link.abandon("connect failed");
      if (signal.aborted) throw new HubbubError(0, "closed", "connection attempt aborted");
      throw error;
    } finally {
      signal.removeEventListener("abort", abort);
    }
  }

  /** The `connect` result. */
  get welcome(): ConnectResult {
    if (!this.#welcome) throw new Error("connection is not open yet");
    return this.#welcome;
  }

  get closed(): Closed | undefined {
    return this.#rpc.closed;
  }

  get roundTrip(): number | undefined {
    return this.#heartbeat?.roundTrip;
  }

  request<M extends Method>(method: M, params: Params<M>, timeout?: number): Promise<Result<M>> {
    return this.#rpc.request(method, params, timeout);
  }

  notify<M extends Method>(method: M, params: Params<M>): void {
    this.#rpc.notify(method, params);
  }

  /** Checks liveness immediately. */
  probe(): void {
    this.#heartbeat?.probe();
  }

  /** Closes so that the server removes the participant without a grace period. */
  leave(): void {
    this.#rpc.close(CloseCode.Left, "left");
  }

  /** Closes for a reload or handover, with a shortened grace period. */
  suspend(): void {
    this.#rpc.close(CloseCode.Reloading, "suspended");
  }

  /** Closes without leaving, so that the session can resume within the grace period. */
  abandon(why: string): void {
    this.#rpc.close(CloseCode.Abandoned, why);
  }
}
