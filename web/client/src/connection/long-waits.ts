import type { Method } from "./rpc-types.js";

/** Slow mode and quotas can refuse these for hours. */
const SLOW_METHODS: ReadonlySet<Method> = new Set(["post", "chat", "report", "record"]);
/** Their longest `retryAfter` that is waited out, in milliseconds. */
const MAX_WAIT = 5_000;

/** Whether a rate limit is to be reported to the caller, and not waited out. */
export function isLongWait(method: Method, wait: number): boolean {
  return SLOW_METHODS.has(method) && wait > MAX_WAIT;
}
