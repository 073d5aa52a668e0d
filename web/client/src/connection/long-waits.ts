import type { HubbubError } from "../core/errors.js";
import type { Method } from "./rpc-types.js";

/** The longest cooldown that is waited out, in milliseconds. */
const MAX_WAIT = 5_000;
/** Their limits are cooldowns, though the server does not mark them. */
const COOLING: readonly Method[] = ["report", "ring"];
/** How v0.1.0, which does not set `cooldown`, words one. */
const UNMARKED = /^slow mode|transcription quota/u;

/**
 * Whether a rate limit is to be reported to the caller, and not waited out. Slow mode, the transcription quota and the
 * limit on reports can last for hours. A newcomer's messages would each wait by themselves, and arrive out of order.
 * A ring is meant for now.
 */
export function isLongWait(method: Method, { data, message, retryAfter = 0 }: HubbubError): boolean {
  if (data["newcomer"]) return true;
  return retryAfter > MAX_WAIT && (data["cooldown"] === true || COOLING.includes(method) || UNMARKED.test(message));
}
