import type { HubbubError } from "./core/errors.js";
import type { ConnectionState, Ended, StateDetail } from "./core/options.js";
import type { Call, Home, MovedEvent, Person, RoomSettingsEvent, Whisper } from "./core/protocol.js";
import type { Aside } from "./media/asides.js";
import type { PermissionSet } from "./permissions.js";

export type ClientEvents = {
  state: (state: ConnectionState, detail: StateDetail) => void;
  /**
   * A private message, deduplicated. It waits unacknowledged while there is no listener. See also
   * `ClientOptions.conversations`. `encrypted` is set if it was sent within an end-to-end encrypted room. Others can
   * arrive there too, and must not be shown as encrypted.
   */
  whisper: (whisper: Whisper & { readonly encrypted?: true }) => void;
  /** An incoming voice whisper was joined. See `Asides.listens`. */
  aside: (aside: Aside) => void;
  /** A call started or changed state on any device. `Call.elsewhere` says that another tab or device has it. */
  call: (call: Call) => void;
  /** `Client.home` was loaded or changed. Undefined if the server has no accounts. */
  home: (home: Home | undefined) => void;
  /**
   * A user's name, avatar or color changed. Covers the last 500 users requested with `accounts.people` on this
   * connection.
   */
  person: (person: Person) => void;
  /** `Client.permissions` has changed. */
  permissions: (permissions: PermissionSet | undefined) => void;
  /** `Client.roomSettings` has changed. */
  roomSettings: (settings: RoomSettingsEvent) => void;
  /** A host asks us to `join` another room. See `ClientOptions.moves`. */
  moved: (move: MovedEvent) => void;
  /**
   * A token from `setToken` was accepted, or else `error` says why not. The session then goes on with the previous token
   * until that expires, and the new one is tried again.
   */
  renewal: (error: HubbubError | undefined) => void;
  /** The session ended and will not reconnect. Not emitted after `close()`. */
  ended: (why: Ended) => void;
};
