import { plural } from "./plural";

/** Hosts take people to another room. */
export const moveUsers = {
  move: "Move to another room",
  moveEveryone: "Move everyone to another room",
  title: (name: string) => `Move ${name} to…`,
  titleEveryone: "Move everyone to…",
  text: "They’ll be moved right away. Their mute status won’t change.",
  textEveryone: "Everyone except you will be moved right away. Their mute status won’t change.",
  other: "Another room",
  go: "Move",
  gone: (who: string, room: string, n: number): string => `${who} ${n === 1 ? "is" : "are"} being moved to ${room}.`,
  people: (n: number) => plural(n, "person", "people"),
  nobody: "No one else is here.",
  stayed: (who: string, why: string) => `Couldn’t move ${who}: ${why}.`,
  notThere: (room: string, why: string) => `Couldn’t move to ${room}: ${why}.`,
  why: {
    banned: "they’re banned from that room",
    locked: "the room is locked",
    full: "the room is full",
    encrypted: "no one can be moved into or out of an encrypted room",
    textOnly: "the room is text-only",
    old: "their app is out of date",
    gone: "they’ve just left",
    forbidden: "no access to that room",
    other: "please try again",
  },
};
