import type { Participant, UserState } from "../core/protocol.js";
import { restrictionOf as kindOf, type Restriction as Kind } from "../voice/restriction.js";
import type { Words } from "./words.js";

/** What keeps the local participant from speaking. */
export interface Restriction {
  readonly kind: Kind;
  /** The end of a timeout, in Unix milliseconds. */
  readonly until?: number | undefined;
  readonly reason?: string | undefined;
}

export function restrictionOf(self: Participant, state: UserState | undefined): Restriction | undefined {
  const kind = kindOf(self, "microphone");
  return kind === "timedOut" ? { kind, until: state?.timeoutUntil, reason: state?.timeoutReason } : kind && { kind };
}

export function describeRestriction({ restrictions }: Words, { kind, until, reason }: Restriction): string {
  const end = until && new Date(until).toLocaleString(undefined, { dateStyle: "medium", timeStyle: "short" });
  return [restrictions[kind], end && restrictions.until(end), reason && restrictions.reason(reason)]
    .filter(Boolean)
    .join(" ");
}
