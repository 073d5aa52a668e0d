import type { CallRecord } from "@hubbub/client";
import type { Dictionary } from "../i18n/en";
import type { rings } from "../i18n/en/rings";
import { duration } from "../text/duration";
import { describeCall } from "./summary";

export interface RecordFacts {
  /** Whether the user has placed it. */
  readonly own: boolean;
  /** The other user of a direct conversation, or who has started a group chat's call. */
  readonly name: string;
  /** The display name of a ring's room. */
  readonly room: string;
  /** The names of those who took part in a group chat's call, as a list. */
  readonly people: string;
  readonly isRunning: boolean;
}

/** Describes a 1:1 call, a ring, or a group chat's call. */
export function describeRecord(
  call: CallRecord,
  facts: RecordFacts,
  { record: t }: typeof rings,
  chat: Dictionary["chat"],
): string {
  const { own, name } = facts;
  if (call.people) {
    const started = own ? t.startedByYou : t.started(name);
    if (facts.isRunning) return started;
    const lasted = call.duration ? duration(call.duration) : "";
    return `${started} · ${call.people.length === 1 ? t.unanswered : t.tookPart(facts.people, lasted)}`;
  }
  if (call.ring && call.state === "ended") return (own ? t.youRang : t.rang)(name, facts.room || t.aGroupCall);
  const outcome = describeCall(call, own, name, chat);
  if (call.grown) return t.grown(outcome);
  return facts.room ? t.withPlace(outcome, facts.room) : outcome;
}
