/** A private message recipient. */
export interface Recipient {
  user: string;
  name: string;
}

export type WhisperCommand =
  /** An ordinary message. */
  | { kind: "none" }
  /** A `/w` with an incomplete or ambiguous name, and ranked candidates. */
  | { kind: "naming"; typed: string; candidates: Recipient[] }
  /** A resolved recipient. `text` may be empty. */
  | { kind: "whisper"; to: Recipient; text: string };

const names = ["w", "whisper", "msg"];
const command = new RegExp(`^\\s*/(?:${names.join("|")})(?:\\s+|$)`, "iu");

/** Whether the input is the beginning of `/w` or one of its aliases. */
export function beginsWhisper(input: string): boolean {
  return input !== "" && names.some((name) => `/${name}`.startsWith(input.toLowerCase()));
}

/**
 * Parses `/w name text`. Names may contain spaces: a quoted name is used as is, otherwise the longest matching one.
 * Identical names are left ambiguous.
 */
export function parseWhisper(input: string, people: readonly Recipient[]): WhisperCommand {
  const start = command.exec(input);
  if (!start) return { kind: "none" };
  const rest = input.slice(start[0].length);

  const quoted = /^["“”'‘’](.+?)["“”'‘’](?:\s+|$)/u.exec(rest);
  if (quoted) {
    const named = people.filter((p) => fold(p.name) === fold(quoted[1]!));
    if (named.length === 1) return { kind: "whisper", to: named[0]!, text: rest.slice(quoted[0].length) };
    return { kind: "naming", typed: quoted[1]!, candidates: named.length > 0 ? named : suggest(quoted[1]!, people) };
  }

  const fitting = people.filter((p) => startsWithName(rest, p.name)).sort((a, b) => b.name.length - a.name.length);
  const best = fitting[0];
  if (best) {
    const same = fitting.filter((p) => fold(p.name) === fold(best.name));
    const text = rest.slice(best.name.length).replace(/^\s+/u, "");
    if (same.length > 1) return { kind: "naming", typed: best.name, candidates: same };
    // Without following text, the name may be the prefix of a longer one.
    const longer = people.filter((p) => p !== best && fold(p.name).startsWith(fold(rest)));
    if (text === "" && longer.length > 0 && !/\s$/u.test(rest))
      return { kind: "naming", typed: rest, candidates: [best, ...longer] };
    return { kind: "whisper", to: best, text };
  }
  return { kind: "naming", typed: rest, candidates: suggest(rest, people) };
}

/** Names that start with the input, then names with a later word that does. */
export function suggest(typed: string, people: readonly Recipient[]): Recipient[] {
  const wanted = fold(typed.replace(/^["“”'‘’]/u, "").trim());
  const first = people.filter((p) => fold(p.name).startsWith(wanted));
  const later = people.filter(
    (p) =>
      !first.includes(p) &&
      fold(p.name)
        .split(/\s+/u)
        .some((word) => wanted !== "" && word.startsWith(wanted)),
  );
  return [...first, ...later];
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
