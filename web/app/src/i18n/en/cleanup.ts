import { plural } from "./plural";

/** Dealing with spam and raids. These texts load with their views, and are not part of `Dictionary`. */
export const cleanup = {
  members: {
    sort: "Sort by",
    orders: { login: "Username", joined: "Join date", invite: "Invite" },
    joined: (ago: string) => `Joined ${ago}`,
    invite: (code: string) => `Invite ${code}`,
    created: (ago: string, by?: string) => (by ? `Created by ${by} ${ago}` : `Created ${ago}`),
    suspected: "Possible ban evasion",
    noInvite: "No known invite",
    select: (name: string) => `Select ${name}`,
    selectAll: "Select all",
    selected: (count: number) => `${count} selected`,
    clear: "Clear",
  },
  reset: {
    yes: "Reset profile",
    title: (name: string) => `Reset the profile of ${name}?`,
    text: "Their display name becomes their username, and their picture and bio are removed.",
  },
  ban: {
    reason: "Reason",
    reasonHint: "Optional. Only moderators see it.",
    badge: "banned",
    by: (name: string) => `Banned by ${name}`,
    byUnknown: "Banned",
    because: (reason: string) => `Reason: ${reason}`,
    title: (count: number) => `Ban ${count} members from the server?`,
    names: (names: string[], count: number) =>
      names.join(", ") + (count > names.length ? ` and ${count - names.length} more` : ""),
    text: "Their accounts are disabled and signed out everywhere. You can enable them again under Server settings, Bans.",
    purgeRoom: "Their messages and files in this room are deleted for good, and so are all their reactions in it.",
    purgeServer:
      "Their messages and files in rooms and group chats are deleted for good, with all their reactions and the conversations that nobody answered. Their display name, picture and bio are reset.",
    done: (count: number) => `${plural(count, "member is", "members are")} banned.`,
  },
  reactions: {
    view: "View reactions",
    title: "Reactions",
    none: "No reactions.",
    others: (count: number) => `and ${count} more`,
    unknown: "Unknown user",
    remove: "Remove",
    removeEmoji: (emoji: string) => `Remove all ${emoji} reactions`,
    removeOne: (emoji: string, name: string) => `Remove the ${emoji} of ${name}`,
    removeAll: "Remove all reactions",
  },
  privacy: {
    refuseDirect: "Allow direct messages from anyone",
    refuseDirectHint: "Otherwise only people you’ve written to, moderators and bots can message you.",
    refuseGroups: "Allow anyone to add me to group chats",
    refuseGroupsHint: "Otherwise only moderators and bots can. You stay in your present groups.",
  },
  lastHost: "You’re the only host. Make someone else a host first, or delete the room.",
};
