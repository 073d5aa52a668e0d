import type { CallRecord, LatestPost, User } from "@hubbub/client";
import type { Dictionary } from "../i18n/en";
import type { Locale } from "../i18n/language.svelte";
import type { People } from "../state/app/people.svelte";
import { duration } from "../text/duration";
import { describeFiles } from "../text/files";
import { describeSystemPost } from "../i18n/system-text";
import { previewOf } from "./preview";

/** Describes a call's outcome. `name` is the peer's, and `own` is true for an outgoing call. */
export function describeCall(
  { state, duration: lasted = 0 }: CallRecord,
  own: boolean,
  name: string,
  t: Dictionary["chat"],
): string {
  if (state === "ended") return (own ? t.callTaken : t.callTakenByYou)(name, duration(lasted));
  if (state === "declined") return (own ? t.callDeclined : t.callDeclinedByYou)(name);
  if (!own) return t.callMissed(name);
  return (state === "missed" ? t.callUnanswered : t.callCancelled)(name);
}

/** Whether this is an incoming call that went unanswered. */
export function isMissedCall({ state }: CallRecord, own: boolean): boolean {
  return !own && (state === "missed" || state === "cancelled");
}

/** A one-line summary of a conversation's latest message. It names the author in groups, and always names a caller. */
export function summarize(
  post: LatestPost,
  self: string,
  others: readonly User[],
  language: { t: Dictionary; locale: Locale },
  people: Pick<People, "label" | "accountName">,
): string {
  const label = (user: User) => people.label(user);
  const { t } = language;
  const system = describeSystemPost(post, label(post.from), language, label);
  if (system) return system;
  const own = post.from.id === self;
  if (post.call?.people) {
    const wasMissed = post.call.duration !== undefined && !post.call.people.includes(self);
    return wasMissed ? t.chat.callMissed(label(post.from)) : t.call.group;
  }
  if (post.call?.ring && post.call.state === "ended") return post.call.room ? t.call.audio : t.call.group;
  if (post.call)
    return describeCall(post.call, own, own ? (others[0] ? label(others[0]) : "") : label(post.from), t.chat);
  const excerpt = previewOf(post, people).replace(/\s+/gu, " ") || describeFiles(post.files ?? [], t.files);
  const author = own ? t.chat.yourself : others.length > 1 ? label(post.from) : "";
  return author ? t.chat.saidBy(author, excerpt) : excerpt;
}
