import type { EncryptionRefusal } from "./encryption-refusal.js";
import type { HubbubError } from "./errors.js";

/**
 * - `idle`: not yet connected, or the first attempt failed
 * - `connecting`: the first attempt is in progress
 * - `connected`
 * - `reconnecting`: the connection was lost; the session and room are restored automatically
 * - `closed`: until `connect` or `join` is called again
 */
export type ConnectionState = "idle" | "connecting" | "connected" | "reconnecting" | "closed";

/** A request that would give the server the key of an end-to-end encrypted room. */
export interface KeyLinkRequest {
  /** The protocol method, the path of an HTTP request, or `upload` for a file's name. */
  readonly action: string;
  /** The request's strings that hold a key, or a secret. */
  readonly texts: readonly string[];
}

/** `strip` sends the request without the keys. `cancel` rejects it with `key_link`. */
export type KeyLinkDecision = "send" | "strip" | "cancel";

export type KeyLinkPolicy = "allow" | ((request: KeyLinkRequest) => KeyLinkDecision | Promise<KeyLinkDecision>);

export type SecretLinkPolicy = (request: KeyLinkRequest) => boolean | Promise<boolean>;

export interface ClientOptions {
  /** Server URL, `https://host` or `wss://host/v1/signal`. Defaults to the page's origin. */
  url?: string;
  /** Display name. Guests need nothing else. */
  name?: string;
  /**
   * An access token, or a function that fetches one. The function is called for each connection and before the token
   * expires. When a string token expires, `ended` reports `unauthorized`. So it does for another user's token.
   */
  token?: string | (() => Promise<string>);
  /** Resume token from `Client.suspend`. The first `connect` resumes that session unless it has expired. */
  resume?: string;
  /** A socket from `openSocket` for the first `connect`. It has the cookies of the time at which it was opened. */
  socket?: WebSocket;
  /**
   * Guest token from an earlier `Client.guest`, which restores the identity for up to a day. Ignored for users with an
   * account or their own access token.
   */
  guest?: string;
  /** Enables `Client.conversations`. Stored private messages then arrive there instead of as `whisper` events. */
  conversations?: boolean;
  /** Lets hosts move the user. The application must handle `moved` by joining that room. */
  moves?: boolean;
  /** Accepts remote control. The application must handle the `pushToTalk` and `toggle` events of `Client.ownState`. */
  remote?: boolean;
  /** Enables `Client.permissions`, which the server keeps current. */
  permissions?: boolean;
  /**
   * One voice session per person. When this client joins a room, places a call or answers one, the user's other
   * exclusive clients leave their rooms on all devices, as do those in this browser's other tabs. Their rooms emit
   * `left` with `replaced` and `Ended.elsewhere`, and they stay connected. Set it if a person is at the page.
   */
  exclusive?: boolean;
  /**
   * Muting affects only the microphone, so a shared screen's audio goes on. A server mute still stops both. See
   * `Publishing.screenAudioMuted`.
   */
  separateScreenAudio?: boolean;
  /**
   * After a minute asleep or disconnected, mutes the user and stops their camera and screen share, where a reconnect
   * would otherwise restore them. Show `Publishing.afterAbsence`. Set it if a person is at the page.
   */
  muteAfterAbsence?: boolean;
  /**
   * What to do with a request that holds a room's key, such as a message with its link: `"allow"`, or a function that
   * asks the user. By default it rejects with `key_link`. The encrypted chat of a room is not affected.
   */
  keyLinks?: KeyLinkPolicy;
  /**
   * Decides whether a request may go on that holds a text for which `secretIn` finds a secret. If not, it rejects with
   * `key_link`. By default it is sent. The encrypted chat of a room is not checked.
   */
  secretLinks?: SecretLinkPolicy;
  /** Identifies the application in server logs. */
  client?: { name: string; version: string };
}

export interface StateDetail {
  /** Unix time in milliseconds of the next reconnect attempt. Absent during an attempt. */
  retryAt?: number;
  /** Cause of the connection loss. */
  error?: HubbubError;
}

/** Why the client stopped reconnecting. `code` is the close code or error code. */
export interface Ended {
  code: number;
  reason:
    | "left" // the server closed it as left
    | "removed"
    | "banned"
    | "replaced" // a newer session of the same user is in the room, or in `elsewhere`
    | "unauthorized"
    | "flooding"
    | "protocol_error"
    | "forbidden"
    | "not_found"
    | "room_full"
    | "invalid";
  message: string;
  /**
   * With `banned` or `unauthorized`: a server ban, or the token or cookie has become another user's. With `removed`:
   * why, unless a host removed this user.
   */
  cause?: "server_ban" | "room_closed" | "revoked" | "user_changed";
  /** With `replaced`: the room that the user has entered, which may be a call's. The client stays connected. */
  elsewhere?: string;
  /** With `forbidden`: the room is locked. */
  locked?: true;
  /** Set if end-to-end encryption is the cause. */
  encryption?: EncryptionRefusal;
}
