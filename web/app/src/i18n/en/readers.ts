import type { ReadersChange } from "@hubbub/client";
import { plural } from "./plural";

const admits = {
  link: "Everyone on the server, and anyone with the link, can read it.",
  members: "All server members can read it.",
  invited: "Only people who are added or invited can read it.",
};

function keeps(days: number): string {
  if (days === 0) return "Messages aren’t kept.";
  return days < 0 ? "Messages are kept forever." : `Messages are kept for ${plural(days, "day", "days")}.`;
}

/** The system messages about who can read a conversation. `name` is that of the user or group that one concerns. */
export const readers: Record<ReadersChange["change"], (by: string, name: string, change: ReadersChange) => string> = {
  added: (by, name) => `${by} added ${name}, who can read all messages here.`,
  removed: (by, name) => `${by} removed ${name}.`,
  joined: (by) => `${by} joined by an invite, and can read all messages here.`,
  left: (by) => `${by} left the room.`,
  group_added: (by, name) => `${by} added the group ${name}, whose members can read all messages here.`,
  group_removed: (by, name) => `${by} removed the group ${name}.`,
  enter: (by, _, { enter = "link" }) => `${by} changed who can join this room. ${admits[enter]}`,
  moderators_excluded: (by) => `${by} closed this room to server moderators.`,
  moderators_admitted: (by) => `${by} opened this room to server moderators.`,
  promoted: (by, _, { enter = "link", keep = 0, keptChat }) =>
    `${by} made this room permanent, ${keptChat ? "with" : "without"} its earlier messages. ${admits[enter]} ${keeps(keep)}`,
};
