import type { HubbubError } from "../core/errors.js";
import type { ConnectionState, Ended, StateDetail } from "../core/options.js";
import type { ConnectResult } from "../core/protocol.js";
import type { Hint } from "./environment.js";
import type { Link } from "./link.js";
import type { ServerNotification } from "./rpc-types.js";

export interface SessionHandlers {
  state: (state: ConnectionState, detail: StateDetail) => void;
  /** Called when a link opens, before any of its notifications. */
  welcomed: (welcome: ConnectResult) => void;
  /** Called for any open link, whether current or about to take over. */
  notification: (link: Link, ...notification: ServerNotification) => void;
  /**
   * Rejoins the room on a new link and resolves on the server's response. `mediaReady` resolves once the media handover has
   * finished or failed. The old link stays open until then.
   */
  rejoin: (link: Link, how: Rejoin) => Promise<{ mediaReady: Promise<void> }>;
  hint: (hint: Hint) => void;
  /** The outcome of an attempt to apply a new token. */
  renewed?: (error: HubbubError | undefined) => void;
  ended: (why: Ended) => void;
}

export interface Rejoin {
  /** The server resumed the session and retained the participant. */
  resumed: boolean;
  /** The server requested migration to another node. The old link is still usable. */
  moving: boolean;
}
