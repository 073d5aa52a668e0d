/** Whether the server can be reached through signaling, for media recovery. */
import { toHubbubError } from "../core/errors.js";
import { Link } from "./link.js";

/**
 * Resolves once the server has responded on the link that `ready` yields, or on its replacement. Rejects if the session
 * ends first.
 */
export async function reach(ready: () => Promise<unknown>, signal: AbortSignal): Promise<{ reconnected: boolean }> {
  const link = await ready();
  if (!(link instanceof Link) || (await link.verify(signal))) return { reconnected: false };
  return { reconnected: (await ready()) !== link };
}

/** Whether a request failed because its link closed. */
export function isSignalingDown(cause: unknown): boolean {
  const error = toHubbubError(cause);
  return error.isConnectionLoss && error.reason !== "timeout";
}
