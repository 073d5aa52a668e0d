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

/**
 * Runs work that needs signaling while the network is in doubt. If the link is dead, a second one replaces it as soon
 * as it connects, which fails the work's requests without waiting for the heartbeat.
 */
export async function whileReaching(ready: () => Promise<unknown>, work: () => Promise<void>): Promise<void> {
  const done = new AbortController();
  reach(ready, done.signal).catch(() => undefined); // the session ended
  try {
    await work();
  } finally {
    done.abort();
  }
}

/** Whether a request failed because its link closed. */
export function isSignalingDown(cause: unknown): boolean {
  const error = toHubbubError(cause);
  return error.isConnectionLoss && error.reason !== "timeout";
}
