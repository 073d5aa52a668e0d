import type { HubbubError } from "@hubbub/client";
import type { Dictionary } from "../i18n/en";
import type { rings } from "../i18n/en/rings";

/** Says why a user was not rung. */
export function describeRingProblem(
  { reason, data }: Partial<HubbubError>,
  name: string,
  { problem }: typeof rings,
  { outcome }: Dictionary["call"],
): string {
  if (data?.["proposal"] === "cancelled") return "";
  if (data?.["proposal"]) return problem.notAgreed(name);
  if (data?.["noAccess"]) return problem.noAccess(name);
  if (data?.["doNotDisturb"]) return outcome.dnd(name);
  if (reason === "busy" || reason === "offline" || reason === "forbidden") return outcome[reason](name);
  if (reason === "room_full") return problem.full();
  return reason === "rate_limited" ? problem.tooOften(name) : problem.failed(name);
}
