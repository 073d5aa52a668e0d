import { toHubbubError } from "../core/errors.js";
import { sleep } from "../core/sleep.js";
import type { Method, RequestFn } from "./rpc-types.js";
import type { Session } from "./session.js";

/** Slow mode and quotas can refuse these for hours. */
const SLOW_METHODS: ReadonlySet<Method> = new Set(["post", "chat", "report", "record"]);
/** The longest `retryAfter` that is waited out, in milliseconds. */
const MAX_WAIT = 5_000;

/** Returns the session's `request`, which waits out every rate limit, except that a long wait is reported instead. */
export function reportingLongWaits(session: Pick<Session, "ready" | "request">): RequestFn {
  const slow: RequestFn = async (method, params, how) => {
    const link = await session.ready();
    try {
      return await link.request(method, params);
    } catch (cause) {
      const error = toHubbubError(cause);
      const wait = error.retryAfter ?? 1_000;
      if (error.reason === "rate_limited" && wait <= MAX_WAIT) await sleep(wait);
      else if (!how.repeat || !error.isConnectionLoss) throw error;
      return session.request(method, params, how);
    }
  };
  return (method, params, how) =>
    SLOW_METHODS.has(method) ? slow(method, params, how) : session.request(method, params, how);
}
