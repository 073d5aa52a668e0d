import type { CookieJar, DOMWindow } from "jsdom";
import { WebSocket as NodeSocket } from "ws";

/** A browser profile's access to a server, with its cookies. */
export class Network {
  /** Rewrites the frames that a page sends. */
  rewriteSent = (frame: string) => frame;
  /** Rewrites the frames that a page receives. */
  rewriteReceived = (frame: string) => frame;
  readonly #sockets = new Set<WebSocket>();

  constructor(
    readonly origin: string,
    readonly cookies: CookieJar,
  ) {}

  async fetch(path: string | URL, init: RequestInit = {}): Promise<Response> {
    const url = new URL(path, this.origin);
    if (url.origin !== this.origin) throw new Error(`request to another host: ${url.href}`);
    const headers = { ...Object.fromEntries(new Headers(init.headers)), ...this.#headers(url) };
    const response = await fetch(url, { ...init, headers });
    for (const cookie of response.headers.getSetCookie()) this.cookies.setCookieSync(cookie, url.href);
    return response;
  }

  /** Opens the signaling socket. */
  connect(): WebSocket {
    const url = new URL("/v1/signal", this.origin);
    return new NodeSocket(url.href.replace("http", "ws"), "hubbub.v1", { headers: this.#headers(url) });
  }

  /** Closes the page's sockets. */
  disconnect(code: number): void {
    for (const socket of this.#sockets) socket.close(code);
    this.#sockets.clear();
  }

  /** Gives a page `fetch` and `WebSocket`. Once `unloaded` is aborted, nothing reaches the page. */
  install(window: DOMWindow, unloaded: AbortSignal): void {
    const parse = window.JSON.parse;
    const whileLoaded = <T>(work: Promise<T>) =>
      work.finally(() => (unloaded.aborted ? new Promise(() => {}) : undefined));
    const fetch = async (path: string, { signal, ...init }: RequestInit = {}) => {
      // Node accepts only its own signals.
      const request = new AbortController();
      signal?.addEventListener("abort", () => request.abort(signal.reason));
      const response = await whileLoaded(this.fetch(path, { ...init, signal: request.signal }));
      // Svelte makes only the objects of its own realm reactive.
      response.json = async () => parse(await whileLoaded(response.text())) as unknown;
      return response;
    };
    const open = () => this.#pageSocket(unloaded);
    Object.assign(window, {
      fetch,
      WebSocket: function () {
        return open();
      },
    });
  }

  #pageSocket(unloaded: AbortSignal): object {
    const socket = this.connect();
    this.#sockets.add(socket);
    const page = {
      onopen: null as (() => void) | null,
      onmessage: null as ((event: { data: string }) => void) | null,
      onclose: null as ((event: CloseEvent) => void) | null,
      get readyState() {
        return socket.readyState;
      },
      send: (frame: string) => socket.send(this.rewriteSent(frame)),
      close: (code?: number, reason?: string) => socket.close(code, reason),
    };
    socket.onopen = () => unloaded.aborted || page.onopen?.();
    socket.onmessage = ({ data }: MessageEvent<string>) =>
      unloaded.aborted || page.onmessage?.({ data: this.rewriteReceived(data) });
    socket.onclose = (event) => unloaded.aborted || page.onclose?.(event);
    socket.onerror = () => {}; // `close` follows
    return page;
  }

  #headers(url: URL): Record<string, string> {
    return { origin: this.origin, cookie: this.cookies.getCookieStringSync(url.href) };
  }
}
