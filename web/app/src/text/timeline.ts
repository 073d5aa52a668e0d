import type { CallRecord, HubbubError, PostFile, Reaction, ReadersChange, Upload, User, WebPage } from "@hubbub/client";

export type Delivery = "sending" | "sent" | "unkept" | "delivered" | "stored" | "failed";

/** A public message, a private message, a call record, or a system message. */
export interface Entry {
  key: string;
  kind: "message" | "whisper" | "call" | "system";
  /** The author. */
  user: string;
  name: string;
  /** In an encrypted room, why `name` is not authenticated. */
  nameCheck?: "older" | "failed";
  /** In an encrypted room, a private message from outside, which the server could read or have written. */
  unencrypted?: true;
  own: boolean;
  /** The other party of a private message. */
  peer?: { user: string; name: string };
  text: string;
  /** Unix milliseconds. */
  time: number;
  delivery: Delivery;
  /** Why its delivery has failed. */
  error?: Partial<HubbubError>;
  /** The sequence number in a stored conversation. */
  seq?: number;
  /** The `seq` of the replied-to message. */
  reply?: number;
  /** The last edit, in Unix milliseconds. */
  edited?: number;
  deleted?: boolean;
  /** When it was pinned, in Unix milliseconds. */
  pinned?: number;
  /** User ids; `*` is everyone, and `group:` precedes a group's id. */
  mentions?: readonly string[];
  /** The mentions as they are written in the text. */
  mentionNames?: readonly { readonly id: string; readonly name: string }[];
  /** It mentions the user in one of these ways. */
  mentioned?: true;
  /** The user has blocked its author, so it has no content. */
  blocked?: true;
  /** The member whom the author has removed. */
  removed?: User;
  /** What the author has changed about who can read the conversation. */
  readers?: ReadersChange;
  reactions?: readonly Reaction[];
  /** The room that a direct message was sent from. */
  room?: string;
  call?: CallRecord;
  files?: readonly PostFile[];
  /** The link preview. */
  link?: WebPage;
  /** The uploads of `files`, in the same order, until the message is sent. */
  uploads?: readonly Upload[];
}

export type Block =
  | { kind: "day"; key: string; time: number }
  | { kind: "unread"; key: string }
  | { kind: "group"; key: string; entries: Entry[] };

const groupWindowMs = 5 * 60_000;

/**
 * Groups messages for display, with day separators and an unread marker. Consecutive messages by one author within five
 * minutes share a group. Private and public messages never do.
 */
export function timeline(entries: readonly Entry[], firstUnread?: string): Block[] {
  const blocks: Block[] = [];
  let last: Entry | undefined;
  let group: Entry[] | undefined;
  for (const entry of entries) {
    if (!last || !sameDay(last.time, entry.time)) {
      blocks.push({ kind: "day", key: `day-${entry.key}`, time: entry.time });
      group = undefined;
    }
    if (entry.key === firstUnread) {
      blocks.push({ kind: "unread", key: "unread" });
      group = undefined;
    }
    if (group && last && sameGroup(last, entry)) {
      group.push(entry);
    } else {
      group = [entry];
      blocks.push({ kind: "group", key: `group-${entry.key}`, entries: group });
    }
    last = entry;
  }
  return blocks;
}

function sameGroup(last: Entry, next: Entry): boolean {
  return (
    last.user === next.user &&
    // The server assigns user IDs, so only the name says who wrote in an encrypted room.
    last.name === next.name &&
    last.nameCheck === next.nameCheck &&
    last.unencrypted === next.unencrypted &&
    last.kind === next.kind &&
    next.kind !== "call" &&
    next.kind !== "system" &&
    last.blocked === next.blocked &&
    last.peer?.user === next.peer?.user &&
    next.time - last.time < groupWindowMs
  );
}

function sameDay(a: number, b: number): boolean {
  const [x, y] = [new Date(a), new Date(b)];
  return x.getFullYear() === y.getFullYear() && x.getMonth() === y.getMonth() && x.getDate() === y.getDate();
}

/** Inserts an entry in time order, searching from the end. */
export function insert(entries: Entry[], entry: Entry): void {
  let at = entries.length;
  while (at > 0 && entry.time < entries[at - 1]!.time) at--;
  entries.splice(at, 0, entry);
}
