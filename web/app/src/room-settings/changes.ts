import type { RoomLogEntry } from "@hubbub/client";
import type { Dictionary } from "../i18n/en";
import { appRoomSettings } from "../grants/announce";

type Messages = Dictionary["house"]["room"];

/** One line for each setting that a `change` entry of the audit log changed. */
export function changes(entry: Pick<RoomLogEntry, "detail"> & { changes?: object }, t: Messages): string[] {
  const changed = entry.changes ? Object.entries(entry.changes) : parseSummary(entry.detail ?? "");
  // The app sets these itself, and shows them nowhere.
  const chosen = changed.filter(([name, value]) => !(value === true && Object.hasOwn(appRoomSettings, name)));
  if (chosen.length === 0 && changed.length > 0) return [t.announces];
  return chosen.map(([name, value]) =>
    // A newer server may have settings that this page does not know.
    Object.hasOwn(t.changed, name)
      ? t.changed[name as keyof Messages["changed"]](describeValue(name, String(value), t))
      : `${name}: ${JSON.stringify(value)}`,
  );
}

const summaryItem =
  /(?:(enter|speak|keep|limit|quality|record|sounds|asides|idle|idleRoom): ([^, ]*)(?:, |$)|(title|topic): (.*))/gsuy;

/**
 * Parses the summary that earlier releases stored, such as "speak: hosts, keep: 30". Title and topic
 * come last and are user text, so the first of them takes the rest of the summary.
 */
function parseSummary(summary: string): [name: string, value: string][] {
  return [...summary.matchAll(summaryItem)].map(([, name, value, textName, text]) =>
    name ? [name, value!] : [textName!, text!],
  );
}

function describeValue(name: string, value: string, t: Messages): string {
  switch (name) {
    case "enter":
      return t.enters[value as keyof Messages["enters"]]?.label ?? value;
    case "speak":
      return t.speaks[value as keyof Messages["speaks"]] ?? value;
    case "keep":
      return describeRetention(Number(value), t);
    case "asides":
      return t.asides[value as keyof Messages["asides"]] ?? value;
    case "record":
      return t.mayRecord[value as keyof Messages["mayRecord"]] ?? value;
    case "sounds":
      return t.mayPlay[value as keyof Messages["mayPlay"]] ?? value;
    case "excludeModerators":
    case "textOnly":
    case "announcement":
      return value === "true" ? t.on : t.off;
    case "limit":
      return value === "0" ? t.noLimit : value;
    case "quality":
      return value === "0" ? "128" : value;
    case "idle":
      return value === "0" ? t.idleNever : t.idleAfter(Number(value));
    case "slowMode":
      return value === "0" ? t.off : t.seconds(Number(value));
    case "idleRoom":
      return value === "" ? t.idleOut : value;
    default:
      return value === "" ? t.nothing : t.quoted(value);
  }
}

/** Describes a retention period. */
export function describeRetention(days: number, t: Messages): string {
  const { forEver, year, month, week, nothing } = t.keeps;
  return (
    new Map([
      [-1, forEver],
      [365, year],
      [30, month],
      [7, week],
      [0, nothing],
    ]).get(days) ?? t.days(days)
  );
}
