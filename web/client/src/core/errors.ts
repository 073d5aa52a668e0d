/**
 * A server or transport error.
 *
 * `reason` is stable and machine-readable. It is the server's (`invalid`, `unauthorized`, `forbidden`, `not_found`,
 * `conflict`, `too_large`, `rate_limited`, `unavailable`, `room_full`, …) or, with code 0, the client's: `unreachable`
 * (could not connect), `disconnected` (connection lost), `timeout`, `closed` (the client was closed or left the room),
 * `unsupported` (by this browser), `key_link` (it holds a room key; see `ClientOptions.keyLinks`).
 */
export class HubbubError extends Error {
  readonly code: number;
  readonly reason: string;
  readonly data: Record<string, unknown>;

  constructor(code: number, reason: string, message: string, data: Record<string, unknown> = {}) {
    super(message);
    this.name = "HubbubError";
    this.code = code;
    this.reason = reason;
    this.data = data;
  }

  /** Milliseconds to wait before retrying, if the server specified it. */
  get retryAfter(): number | undefined {
    const after = this.data["retryAfter"];
    return typeof after === "number" && after >= 0 ? after : undefined;
  }

  /** Whether the connection failed, so that the request can be retried on a new one. */
  get isConnectionLoss(): boolean {
    return this.code === 0 && ["unreachable", "disconnected", "timeout"].includes(this.reason);
  }
}

/** Wraps any thrown value in a `HubbubError`. */
export function toHubbubError(cause: unknown): HubbubError {
  if (cause instanceof HubbubError) return cause;
  const error = new HubbubError(0, "failed", cause instanceof Error ? cause.message : String(cause));
  error.cause = cause;
  return error;
}
