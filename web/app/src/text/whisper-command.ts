import { suggest } from "./name-search";
import { kindOfUser } from "./user-kind";

/** A private message recipient. */
export interface Recipient {
  user: string;
  name: string;
}

export type WhisperCommand =
  /** An ordinary message. */
  | { kind: "none" }
  /** A `/w` with an incomplete or ambiguous name, and ranked candidates. `text` follows an ambiguous name. */
  | { kind: "naming"; typed: string; candidates: Recipient[]; text?: string }
  /** A resolved recipient. `text` may be empty. */
  | { kind: "whisper"; to: Recipient; text: string };

const names = ["w", "whisper", "msg"];
const command = new RegExp(`^\\s*/(?:${names.join("|")})(?:\\s+|$)`, "iu");

/** Whether the input is the beginning of `/w` or one of its aliases. */
export function beginsWhisper(input: string): boolean {
  return input !== "" && names.some((name) => `/${name}`.startsWith(input.toLowerCase()));
}

/**
 * Parses `/w name text`, where the name may be a username and may follow an `@`. Names may contain spaces: a quoted
 * name is used as is, otherwise the longest matching one. What fits several people is left ambiguous, so that nobody
 * gets another's messages by taking their username as a name.
 */
export function parseWhisper(
  input: string,
  people: readonly Recipient[],
  usernameOf: (user: string) => string | undefined = () => undefined,
): WhisperCommand {
  const start = command.exec(input);
  if (!start) return { kind: "none" };
  const rest = input.slice(start[0].length);
  return parseQuoted(rest, people) ?? parseUnquoted(rest, people, usernameOf);
}

function parseQuoted(rest: string, people: readonly Recipient[]): WhisperCommand | undefined {
  const quoted = /^[@＠]?["“”'‘’](.+?)["“”'‘’](?:\s+|$)/u.exec(rest);
  if (!quoted) return undefined;
  const [typed, text] = [quoted[1]!, rest.slice(quoted[0].length)];
  const named = people.filter((p) => fold(p.name) === fold(typed));
  if (named.length === 1) return { kind: "whisper", to: named[0]!, text };
  return { kind: "naming", typed, candidates: named.length > 0 ? named : suggest(typed, people), text };
}

function parseUnquoted(
  input: string,
  people: readonly Recipient[],
  usernameOf: (user: string) => string | undefined,
): WhisperCommand {
  const rest = input.replace(/^＠/u, "@");
  const spellings = people.flatMap((person) =>
    [person.name, usernameOf(person.user)]
      .flatMap((name) => (name ? [name.replace(/^＠/u, "@"), `@${name}`] : []))
      .map((name) => ({ person, name })),
  );
  const whose = (fits: (name: string) => boolean) => spellings.filter((s) => fits(s.name)).map((s) => s.person);
  const begun = whose((name) => fold(name).startsWith(fold(rest)));
  const [best] = spellings.filter((s) => startsWithName(rest, s.name)).sort((a, b) => b.name.length - a.name.length);
  if (!best) {
    const candidates = [...new Set([...suggest(rest.replace(/^@?["“”'‘’]?/u, ""), people), ...begun])];
    return { kind: "naming", typed: rest.replace(/\s.*/su, ""), candidates };
  }
  const same = [...new Set(whose((name) => fold(name) === fold(best.name)))];
  const text = rest.slice(best.name.length).replace(/^\s+/u, "");
  // Enter picks the first candidate, and a guest can take any name.
  const isGuest = ({ user }: Recipient) => Number(kindOfUser(user) === "guest" && usernameOf(user) === undefined);
  same.sort((a, b) => isGuest(a) - isGuest(b));
  if (same.length > 1) return { kind: "naming", typed: best.name, candidates: same, text };
  // Without following text, the name may be the prefix of a longer one, also after a space: "Ada " of "Ada Lee".
  const candidates = [...new Set([best.person, ...begun])];
  if (text === "" && candidates.length > 1) return { kind: "naming", typed: rest, candidates };
  return { kind: "whisper", to: best.person, text };
}

function startsWithName(rest: string, name: string): boolean {
  if (!fold(rest).startsWith(fold(name)) || name === "") return false;
  const next = rest.slice(name.length);
  return next === "" || /^\s/u.test(next);
}

/** Lowercases without changing the length, so that offsets stay valid. */
function fold(text: string): string {
  return [...text].map((c) => (c.toLowerCase().length === c.length ? c.toLowerCase() : c)).join("");
}
