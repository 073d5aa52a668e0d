/** The options of `Client.join` for end-to-end encryption. */
export interface EncryptionOptions {
  /**
   * The key of an end-to-end encrypted room, from `generateRoomKey`. It never leaves the browser. The room is created
   * encrypted if it is empty. Otherwise `join` rejects unless it has this key, with the cause in `data.encryption`.
   */
  key?: string;
  /**
   * Calls are end-to-end encrypted if both sides can. With `required`, a call with a peer who cannot stays silent.
   * With `off`, it is not encrypted.
   */
  encryption?: "required" | "off";
  /** Starts the module `@hubbub/client/worker`, for bundlers that do not find workers by themselves. */
  encryptionWorker?: () => Worker;
}

/** The end-to-end encryption of a room or call. */
export interface EncryptionStatus {
  /**
   * - `off`: not end-to-end encrypted
   * - `pending`: keys are being agreed, and no media is sent
   * - `on`
   * - `failed`: no media is sent or played. The worker did not start, or a call's peer cannot encrypt although it must
   */
  readonly state: "off" | "pending" | "on" | "failed";
  /** In a call, six digits to compare with the other side. They change when one side reloads. */
  readonly code?: string;
  /** The IDs of participants who have no valid key. In an encrypted room they hear nothing and are not heard. */
  readonly withoutKey: readonly string[];
}
