import type { RequestFn } from "./connection/rpc-types.js";
import type { BroadcastSettings, NewStreamKey } from "./core/protocol.js";

const repeatable = { repeat: true };
const once = { repeat: false };

/**
 * Stream keys and listen links, for a room's hosts. They must be in the room unless it is persistent. Methods reject with
 * a `HubbubError`.
 */
export class Broadcasts {
  readonly #request: RequestFn;
  readonly #origin: string;

  /** @internal Use `Client.broadcasts`. */
  constructor(request: RequestFn, origin: string) {
    this.#request = request;
    this.#origin = origin;
  }

  settings(room: string): Promise<BroadcastSettings> {
    return this.#request("broadcast_settings", { room }, repeatable);
  }

  /** Creates a key whose stream joins as `name`. Its token cannot be retrieved again. */
  createStreamKey(room: string, name: string): Promise<NewStreamKey> {
    return this.#request("create_stream_key", { room, name }, once);
  }

  /** Deletes the stream key with this id, and ends its stream. */
  revokeStreamKey(room: string, key: string): Promise<BroadcastSettings> {
    return this.#request("revoke_stream_key", { room, key }, once);
  }

  /** Switching the link off disconnects its listeners, and switching it on again creates a new one. */
  setListenLink(room: string, enabled: boolean): Promise<BroadcastSettings> {
    return this.#request("set_listen_link", { room, enabled }, repeatable);
  }

  /** Sets whether the listen page names who is speaking. It switches the link on if that is off. */
  showSpeakers(room: string, showSpeakers: boolean): Promise<BroadcastSettings> {
    return this.#request("set_listen_link", { room, enabled: true, showSpeakers }, once);
  }

  /** A paused link keeps its token but carries nothing, and its page waits. It switches the link on if that is off. */
  pauseListenLink(room: string, paused: boolean): Promise<BroadcastSettings> {
    return this.#request("set_listen_link", { room, enabled: true, paused }, once);
  }

  /** Disconnects a user who listens with their own token. Without `ban`, their player may connect again. */
  async removeListener(room: string, user: string, ban = false): Promise<void> {
    await this.#request("remove_listener", { room, user, ...(ban && { ban }) }, once);
  }

  /** Unmutes the stream of a participant's user ID, since an encoder cannot. It does not lift a server mute. */
  async unmuteStream(room: string, user: string): Promise<void> {
    await this.#request("unmute_stream", { room, user }, repeatable);
  }

  /**
   * Returns a room's WHIP endpoint, WHEP endpoint, or listen link: a page in browsers, and Ogg Opus in players. `token` is
   * for clients that cannot send a header.
   */
  url(kind: "whip" | "whep" | "listen", room: string, token?: string): string {
    const query = token === undefined ? "" : `?token=${encodeURIComponent(token)}`;
    return `${this.#origin || location.origin}/v1/${kind}/${encodeURIComponent(room)}${query}`;
  }
}
