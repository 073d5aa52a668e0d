import { toHubbubError } from "../core/errors.js";
import { sleep } from "../core/sleep.js";
import type { Link } from "./link.js";

/** Milliseconds added to twice the RTT before a ping counts as overdue. */
const PING_MARGIN = 250;
/** Milliseconds between attempts while the device has no network. */
const RETRY = 500;

/**
 * Opens a second link while `link` leaves a ping unanswered, and returns it if it connects first. That proves a change
 * of network: an outage or a stalled server holds up both. Gives up when `signal` aborts. A `connect` with a resume
 * token leaves the old session intact until it joins, so losing the race disturbs nothing.
 */
export async function openStandby(
  link: Link,
  open: (signal: AbortSignal) => Promise<Link>,
  signal: AbortSignal,
): Promise<Link | undefined> {
  await sleep(2 * (link.roundTrip ?? 0) + PING_MARGIN, signal);
  while (!signal.aborted) {
    try {
      const standby = await open(signal);
      if (!signal.aborted && standby.welcome.resumed) return standby;
      standby.abandon("not needed");
      break;
    } catch (cause) {
      if (toHubbubError(cause).reason !== "unreachable") break;
      await sleep(RETRY * (1 + Math.random()), signal);
    }
  }
  return undefined;
}
