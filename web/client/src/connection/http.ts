import type { Cookies } from "./cookies.js";
import { HubbubError } from "../core/errors.js";
import type { Door, Home } from "../core/protocol.js";
import { KeyGuard, keyRefusal } from "../keylink/guard.js";
import { refusal } from "./http-error.js";
import { httpOrigin, signalUrl } from "./url.js";

/** Long enough for an image on a slow connection. */
const TIMEOUT = 60_000;

/** HTTP requests, for session cookies and binary data. Errors have the same form as in signaling. */
export class Http {
  readonly #origin: string;
  readonly #token: () => Promise<string | undefined>;
  readonly #cookies: Cookies;
  readonly #guard: KeyGuard;

  /** `token` authenticates cross-origin requests, which carry no cookie. */
  constructor(
    origin: string,
    token: () => Promise<string | undefined>,
    cookies: Cookies = "none",
    guard = new KeyGuard(),
  ) {
    this.#guard = guard;
    this.#origin = origin;
    this.#token = token;
    this.#cookies = cookies;
  }

  async send<T>(method: "GET" | "POST" | "PUT" | "DELETE", path: string, body?: object | Blob): Promise<T> {
    const init: { body?: BodyInit; headers: Record<string, string> } = { headers: {} };
    if (body instanceof Blob) init.body = body;
    else if (body) {
      init.body = JSON.stringify(await (this.#guard.review(path, body) ?? body));
      init.headers["Content-Type"] = "application/json";
    }
    const response = await this.#fetch(method, path, init);
    return (await response.json().catch(() => ({}))) as T;
  }

  async download(path: string): Promise<Blob> {
    return (await this.#fetch("GET", path, { headers: {} })).blob();
  }

  async #fetch(
    method: string,
    path: string,
    init: { body?: BodyInit; headers: Record<string, string> },
  ): Promise<Response> {
    const token = await this.#token();
    const refused = keyRefusal(`a ${method} request`, this.#guard.pass([path, token]));
    if (refused) throw refused;
    if (token !== undefined) init.headers["Authorization"] = `Bearer ${token}`;
    // Makes the server set partitioned cookies.
    if (this.#cookies === "framed") init.headers["Hubbub-Frame"] = "1";
    let response: Response;
    try {
      response = await fetch(this.#origin + path, { method, ...init, signal: AbortSignal.timeout(TIMEOUT) });
    } catch (cause) {
      const late = cause instanceof DOMException && cause.name === "TimeoutError";
      throw new HubbubError(0, late ? "timeout" : "unreachable", `${method} ${path}: no response`);
    }
    if (!response.ok) throw refusal(response.status, response.statusText, await response.text().catch(() => ""));
    return response;
  }
}

/**
 * Fetches server info without connecting, including its guest and registration policies. `url` is as in
 * `ClientOptions`.
 */
export function lookAt(url?: string): Promise<Home> {
  return new Http(httpOrigin(signalUrl(url)), async () => undefined).send<Home>("GET", "/v1/home");
}

/**
 * Fetches a room's pre-join info. If the room is empty and an occupied one differs only in case or character width,
 * that one is described: join `Door.room`. `token` is an access token or `Client.guest`, if required. `url` is as in
 * `ClientOptions`.
 */
export function lookInside(room: string, token?: string, url?: string): Promise<Door> {
  return new Http(httpOrigin(signalUrl(url)), async () => token).send<Door>(
    "GET",
    `/v1/door?room=${encodeURIComponent(room)}`,
  );
}

/** Lists joinable, occupied persistent rooms, fullest first. Parameters are as for `lookInside`. */
export async function lookAround(token?: string, url?: string): Promise<readonly Door[]> {
  const answer = await new Http(httpOrigin(signalUrl(url)), async () => token).send<{ rooms?: Door[] }>(
    "GET",
    "/v1/rooms",
  );
  return answer.rooms ?? [];
}
