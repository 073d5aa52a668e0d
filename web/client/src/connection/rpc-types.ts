import type { Methods, Notices } from "../core/protocol.js";

export type Method = keyof Methods;
export type Params<M extends Method> = Methods[M]["params"];
export type Result<M extends Method> = Methods[M]["result"];

export interface RequestOptions {
  /** Whether the request may be retried after a connection loss: it is idempotent, or deduplicated by nonce. */
  repeat: boolean;
  /** Called just before each attempt. What it throws rejects the request, which is then not sent. */
  check?: () => void;
}

/** Sends a request and resolves with its result. */
export type RequestFn = <M extends Method>(method: M, params: Params<M>, options: RequestOptions) => Promise<Result<M>>;

/** Sends a notification, which has no response. It is dropped while disconnected. */
export type NotifyFn = <M extends Method>(method: M, params: Params<M>) => void;

/** The arguments of a server notification, discriminated by `method`. Unknown methods must be ignored. */
export type ServerNotification = { [M in keyof Notices]: [method: M, params: Notices[M]] }[keyof Notices];
