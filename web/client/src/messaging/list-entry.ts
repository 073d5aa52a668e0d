import type { Conversation, LatestPost, Post } from "../core/protocol.js";

/** Length of the latest message's preview. */
const PREVIEW_LENGTH = 200;
/** A restore advances `changes` by at least twice this, minus the changes that it has lost. */
const RESTORE_JUMP = 50_000;

/** A declined call does not count as missed. */
export function isMissed({ state, people }: NonNullable<Post["call"]>): boolean {
  const isOfGroupChat = people !== undefined; // any member may have missed it
  return state === "missed" || state === "cancelled" || isOfGroupChat;
}

export function toPreview({ seq, from, kind, text, files, call, mentionNames }: Post): LatestPost {
  const short = text.length > PREVIEW_LENGTH ? [...text].slice(0, PREVIEW_LENGTH).join("") : text;
  return {
    seq,
    from,
    kind,
    text: short,
    ...(files && files.length > 0 && { files }),
    ...(call && { call }),
    ...(mentionNames && { mentionNames }),
  };
}

/** Whether the server may have been restored from a backup in between, so that a `seq` names another message. */
export function wasRestored(before: Conversation | undefined, now: Conversation | undefined): boolean {
  return before !== undefined && now !== undefined && now.changes - before.changes >= RESTORE_JUMP;
}

/** Whether a list entry shows a user. */
export function listsUser({ people, latest }: Conversation, user: string): boolean {
  return latest?.from.id === user || people.some(({ id }) => id === user);
}

/** Whether a message is by a user, mentions them or has their reaction. */
export function involvesUser({ from, mentions, reactions }: Post, user: string): boolean {
  return from.id === user || [...(mentions ?? []), ...(reactions ?? []).flatMap(({ users }) => users)].includes(user);
}
