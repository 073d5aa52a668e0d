/** The options of `Client.join` for end-to-end encryption. */
export interface EncryptionOptions {
  /**
   * The key of an end-to-end encrypted room, from `generateRoomKey`. It never leaves the browser. The room is created
   * encrypted if it is empty. Otherwise `join` rejects unless it has this key, with the cause in `data.encryption`.
   */
  key?: string;
  /**
   * Calls are end-to-end encrypted if both sides can. If not:
   * - by default, the call continues unencrypted, unless it has been encrypted
   * - `ask`: it does so only if one side never offered encryption. Otherwise it waits for `Room.allowUnencrypted`
   * - `required`: it stays silent. `join` rejects if this browser cannot encrypt
   *
   * With `off`, it is not encrypted.
   */
  encryption?: "required" | "ask" | "off";
  /** The room is a group call. The SDK knows that by itself, except after a reload in a call that has grown. */
  groupCall?: boolean;
  /** Starts a call with `Room.setRefuseUnencrypted(true)`. */
  refuseUnencrypted?: boolean;
  /** The `Room.encryptionMemory` of the same call before a reload. It adds to what the SDK finds in `localStorage`. */
  encryptionMemory?: EncryptionMemory;
  /** Starts the module `@hubbub/client/worker`, for bundlers that do not find workers by themselves. */
  encryptionWorker?: () => Worker;
}

/** What a call remembers across reloads. It holds no secret. */
export interface EncryptionMemory {
  /** The other side has offered encryption. */
  readonly offered: boolean;
  /** The call has been encrypted. */
  readonly encrypted: boolean;
  /** The user has agreed to continue unencrypted since then. */
  readonly consented: boolean;
}

/**
 * Why there is no end-to-end encryption:
 * - `worker`: our encryption worker did not load. It is retried
 * - `browser`: this browser cannot encrypt
 * - `keys`: the key agreement failed
 * - `peer_unsupported`: the other side of the call never offered it
 * - `peer_failed`: they cannot encrypt at present
 * - `peer_withdrew`: they offered it before, and have chosen to continue without
 * - `turned_off`: the call was joined with `encryption: "off"`
 */
export type EncryptionCause =
  "worker" | "browser" | "keys" | "peer_unsupported" | "peer_failed" | "peer_withdrew" | "turned_off";

/** The end-to-end encryption of a room or call. */
export interface EncryptionStatus {
  /**
   * It decides what all sources and voice whispers send.
   * - `off`: not end-to-end encrypted
   * - `pending`: keys are being agreed, and no media is sent
   * - `on`
   * - `failed`: no media is sent, and no unencrypted media is played. It ends by itself when its `cause` does
   */
  readonly state: "off" | "pending" | "on" | "failed";
  /** Set while the state is `failed`, in a call while it is `off`, and with `fallback`. */
  readonly cause?: EncryptionCause;
  /**
   * Why a call does not continue unencrypted. It is then `failed`, except for a group call that stays `on` without those
   * in `withoutKey`.
   * - `ask`: it needs the user's consent. Ask, then call `Room.allowUnencrypted`
   * - `peer_deciding`: the other side has not agreed yet
   * - `refused`, `peer_refused`: we or they accept only encrypted calls
   */
  readonly fallback?: "ask" | "peer_deciding" | "refused" | "peer_refused";
  /**
   * The verification code, to compare with the others. A call has 6 digits, which change when one side reloads. A room
   * or group call has 30, which change with its members and their names.
   */
  readonly code?: string;
  /** The IDs of participants who have no valid key. In an encrypted room they hear nothing and are not heard. */
  readonly withoutKey: readonly string[];
  /** The IDs of members whose older client neither authenticates names nor follows a change of the room's key. */
  readonly older?: readonly string[];
  /** The IDs of members whose name failed verification. */
  readonly unverified?: readonly string[];
  /** The name that the server gave us, if we did not choose it. `Room.setName` accepts it. */
  readonly renamedTo?: string;
}
