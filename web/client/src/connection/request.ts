import { toHubbubError } from "../core/errors.js";
import { sleep } from "../core/sleep.js";
import type { Link } from "./link.js";
import { isLongWait } from "./long-waits.js";
import type { Method, Params, RequestOptions, Result } from "./rpc-types.js";

const RATE_LIMIT_TRIES = 5;
const TIMEOUT_TRIES = 3;

/** Sends a request on the link that `ready` provides. Retries after a rate limit and, with `repeat`, a lost link. */
export async function requestWithRetries<M extends Method>(
  ready: () => Promise<Link>,
  method: M,
  params: Params<M>,
  { repeat, check }: RequestOptions,
): Promise<Result<M>> {
  for (let limited = 0, timeouts = 0; ;) {
    const link = await ready();
    check?.();
    try {
      return await link.request(method, params);
    } catch (cause) {
      const error = toHubbubError(cause);
      if (error.reason === "rate_limited" && !isLongWait(method, error) && limited++ < RATE_LIMIT_TRIES)
        await sleep(error.retryAfter ?? 1_000);
      else if (!repeat || !error.isConnectionLoss) throw error;
      else if (error.reason === "timeout" && ++timeouts >= TIMEOUT_TRIES) throw error;
    }
  }
}
