import { parseRoomLink, withoutRoomKeys } from "@hubbub/client";

const invalidChars = /[^\p{L}\p{N}\-_.:]+/gu;
const maxLength = 64;

/**
 * Converts input to a valid room name (letters, digits, `-`, `_`, `.` and `:`, at most 64): "Tea time!" → "Tea-time". A
 * link yields its room, and a key never becomes part of the name.
 */
export function toRoomName(typed: string): string {
  const link = parseRoomLink(typed);
  const text = link && (link.host !== undefined || link.key !== undefined) ? link.room : withoutRoomKeys(typed);
  const name = text.normalize("NFC").trim().replace(/\s+/gu, "-").replace(invalidChars, "").replace(/-{2,}/gu, "-");
  return [...name]
    .slice(0, maxLength)
    .join("")
    .replace(/^-+|-+$/gu, "");
}

/** The room in a URL path, or "" if there is none. */
export function roomFromPath(path: string): string {
  const match = /^\/r\/([^/]+)\/?$/u.exec(path);
  if (!match) return "";
  try {
    return toRoomName(decodeURIComponent(match[1]!));
  } catch {
    return "";
  }
}

export function pathOfRoom(name: string): string {
  return name === "" ? "/" : `/r/${encodeURIComponent(name).replaceAll("%3A", ":")}`;
}

/** Compares names ignoring case and character width, which phones and Chinese keyboards choose automatically. */
export function isSameRoom(a: string, b: string): boolean {
  const plain = (name: string) => name.normalize("NFKC").toLowerCase();
  return plain(a) === plain(b);
}

/** The room that typed text refers to: by its exact name, else by its title or its name in other letter case. */
export function findRoom(
  typed: string,
  rooms: readonly string[],
  titleOf: (room: string) => string,
): string | undefined {
  const name = toRoomName(typed);
  return (
    rooms.find((room) => room === name) ??
    rooms.find((room) => isSameRoom(titleOf(room), typed.trim())) ??
    rooms.find((room) => isSameRoom(room, name))
  );
}

/** The room for visitors to the root URL. The server's first invitation also leads there. */
export const defaultRoom = "veranda";

const moods = [
  "amber",
  "brisk",
  "calm",
  "copper",
  "cosy",
  "dusky",
  "early",
  "easy",
  "gentle",
  "golden",
  "honey",
  "humming",
  "kind",
  "late",
  "lively",
  "maple",
  "mellow",
  "merry",
  "mossy",
  "quiet",
  "rosy",
  "sunny",
  "velvet",
  "warm",
];
const places = [
  "alcove",
  "arcade",
  "attic",
  "balcony",
  "bench",
  "campfire",
  "courtyard",
  "den",
  "doorway",
  "gallery",
  "garden",
  "hearth",
  "kitchen",
  "lantern",
  "loft",
  "nook",
  "orchard",
  "parlour",
  "porch",
  "snug",
  "stove",
  "teahouse",
  "terrace",
  "veranda",
];

/** A pronounceable name that is unlikely to be taken: "mellow-veranda-42". */
export function suggestRoomName(random: () => number = Math.random): string {
  const pick = (words: string[]) => words[Math.floor(random() * words.length)]!;
  return `${pick(moods)}-${pick(places)}-${10 + Math.floor(random() * 90)}`;
}
