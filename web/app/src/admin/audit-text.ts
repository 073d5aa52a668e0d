import type { AuditEntry } from "@hubbub/client";
import type { Dictionary } from "../i18n/en";
import { inLargestUnit } from "../text/duration";

type Words = Pick<Dictionary["admin"]["audit"], "action" | "outcome">;

/** What an entry's details say was done, where its action covers several things. */
function outcomeOf({ action, details = {} }: AuditEntry): string | undefined {
  switch (action) {
    case "room.moderated":
      return typeof details["action"] === "string" ? details["action"] : undefined;
    case "room.role_changed":
      return details["role"] === "banned" ? "ban" : undefined;
    case "account.changed":
      return details["state"] === "disabled" && details["role"] === undefined ? "disabled" : undefined;
    case "user.timeout":
      return details["duration"] ? "timeout" : "timeout_removed";
    default:
      return undefined;
  }
}

/** The seconds in one unit of the details that are durations. */
const durations: Partial<Record<string, number>> = { duration: 0.001, ttl: 0.001, slowMode: 1 };

/** An entry's heading and details. Actions of newer servers show their identifier. */
export function describeEntry(entry: AuditEntry, words: Words, locale: string): { label: string; details: string[] } {
  const outcome = (words.outcome as Partial<Record<string, string>>)[outcomeOf(entry) ?? ""];
  const label = outcome ?? (words.action as Partial<Record<string, string>>)[entry.action] ?? entry.action;
  const details = Object.entries(entry.details ?? {})
    .filter(([name, value]) => outcome === undefined || (!["action", "role", "state"].includes(name) && value !== 0))
    .map(([name, value]) => {
      const unit = durations[name];
      if (unit && typeof value === "number" && value > 0)
        return `${name}: ${inLargestUnit(Math.round(value * unit), locale)}`;
      return `${name}: ${typeof value === "string" ? value : JSON.stringify(value)}`;
    });
  return { label, details };
}
