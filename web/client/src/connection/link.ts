import { HubbubError } from "../core/errors.js";
import { Heartbeat } from "./heartbeat.js";
import { SUBPROTOCOL, CloseCode, type ConnectResult } from "../core/protocol.js";
import { RpcConnection, type Closed } from "./rpc.js";
import type { Method, Params, Result, ServerNotification } from "./rpc-types.js";
import { signalUrl } from "./url.js";

export interface LinkHandlers {
  /** `connect` has been sent, or is queued. */
  opening?: (link: Link) => void;
  notification: (link: Link, ...notification: ServerNotification) => void;
  closed: (link: Link, how: Closed) => void;
  /** `verify` awaits a response, until `signal` aborts. */
  doubted: (link: Link, signal: AbortSignal) => void;
}

/** The abort reason when a doubted link turns out to work. */
const FALSE_ALARM = "false alarm";
const CONNECT_TIMEOUT = 10_000;
/** Longer than the heartbeat takes to close a dead link. */
const VERIFY_TIMEOUT = 15_000;

/** One signaling WebSocket with a completed `connect` and a heartbeat. A reconnect creates a new one. */
export class Link {
  readonly #rpc: RpcConnection;
  readonly #handlers: LinkHandlers;
  #heartbeat: Heartbeat | undefined;
  #welcome: ConnectResult | undefined;
  /** Shared by concurrent calls of `verify`, so that they open one second link. */
  #doubt: { readonly abort: AbortController; readonly callers: Set<object> } | undefined;

  private constructor(socket: WebSocket, handlers: LinkHandlers) {
    this.#handlers = handlers;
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
    to: string | WebSocket,
    params: Params<"connect">,
    handlers: LinkHandlers,
    signal: AbortSignal,
  ): Promise<Link> {
    if (signal.aborted) throw new HubbubError(0, "closed", "connection attempt aborted");
    // A link times out by itself, and the timer of `dial` would keep a Node process running.
    const link = new Link(typeof to === "string" ? new WebSocket(signalUrl(to), SUBPROTOCOL) : to, handlers);
    const abort = () =>
      signal.reason === FALSE_ALARM ? link.#rpc.discard(CloseCode.Abandoned, FALSE_ALARM) : link.abandon("aborted");
    signal.addEventListener("abort", abort, { once: true });
    try {
      const connected = link.#rpc.request("connect", params, CONNECT_TIMEOUT);
      handlers.opening?.(link);
      link.#welcome = await connected;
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

  /**
   * Pings, and resolves with whether the server responded. Unlike `probe` it sets no deadline, so it is safe on a weak
   * hint. Until `signal` aborts, the session may replace the link with one that connects meanwhile.
   */
  async verify(signal: AbortSignal): Promise<boolean> {
    const settle = signal.aborted ? () => undefined : this.#raiseDoubt();
    signal.addEventListener("abort", settle);
    try {
      await this.#rpc.request("ping", {}, VERIFY_TIMEOUT);
      return true;
    } catch (error) {
      return (error as HubbubError).code !== 0; // an error response (429) also proves liveness
    } finally {
      signal.removeEventListener("abort", settle);
      settle();
    }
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

  /** Returns a function that withdraws the doubt. It lasts until all callers have done so. */
  #raiseDoubt(): () => void {
    const isNew = !this.#doubt;
    const { abort, callers } = (this.#doubt ??= { abort: new AbortController(), callers: new Set() });
    const settle = () => {
      if (!callers.delete(settle) || callers.size > 0) return;
      this.#doubt = undefined;
      abort.abort(this.closed ? undefined : FALSE_ALARM);
    };
    callers.add(settle);
    if (isNew) this.#handlers.doubted(this, abort.signal);
    return settle;
  }
}
