export type TextPart = { kind: "text"; text: string } | { kind: "link"; text: string; href: string };

const urlStart = /https?:\/\/|www\./giu;
const name = /\[[\da-f:.]+\]|[\p{L}\p{M}\p{N}._-]+/iuy;
const port = /:\d{1,5}(?!\d)/uy;
/** Matches URL userinfo, which can masquerade as a host. */
const userinfo = /[\w.~%!$&'*+;=:-]{0,200}@/uy;
const brackets = new Map([
  [")", "("],
  ["]", "["],
  ["}", "{"],
]);
const beyondAscii = /[^\p{ASCII}]/u;
const trailing = /[.,;:!?*~'|([{]+$/u;

/**
 * Splits a text into plain parts and links. Only http and https URLs become links, never `javascript:`.
 *
 * URL boundaries must match `service/chat/linkpreview/address.go`, which finds the link to preview. Both follow GitHub's
 * autolinks (GFM 6.9) and linkify-it, except that a trailing `_` is part of the URL.
 * `service/chat/linkpreview/testdata/links.json` has shared test cases.
 */
export function linkify(text: string): TextPart[] {
  const parts: TextPart[] = [];
  let done = 0;
  for (const { index, 0: prefix } of text.matchAll(urlStart)) {
    if (index < done) continue;
    const end = endOfUrl(text, index, prefix);
    const shown = text.slice(index, end);
    const full = /^www/iu.test(shown) ? `https://${shown}` : shown;
    const href = end > index ? parsed(full) : undefined;
    if (!href) continue;
    if (index > done) parts.push({ kind: "text", text: text.slice(done, index) });
    parts.push({ kind: "link", text: shown, href });
    done = end;
  }
  if (done < text.length) parts.push({ kind: "text", text: text.slice(done) });
  return parts;
}

/**
 * Normalizes a URL; undefined if invalid. `URL.canParse` is missing before Chrome 120 (MDN's compatibility data), and
 * Node 20's rejects `ü` in a host once optimized.
 */
function parsed(address: string): string | undefined {
  try {
    return new URL(address).href;
  } catch {
    return undefined;
  }
}

/** The end of the URL that starts at `from`, or `from` if there is none. */
function endOfUrl(text: string, from: number, prefix: string): number {
  const before = text[from - 1] ?? "";
  const bare = prefix.length === 4;
  if ((bare ? /[a-z\d.@/:-]/iu : /[a-z\d]/iu).test(before)) return from;
  const begin = bare ? from : from + prefix.length;
  const host = hostAt(text, begin);
  if (host === "" || (bare && host.split(".").length < 3) || at(userinfo, text, begin + host.length) !== "")
    return from;
  const end = begin + host.length + at(port, text, begin + host.length).length;
  return /[/?#]/u.test(text[end] ?? "") ? endOfPath(text, end, before) : end;
}

/** A host's last label is either all ASCII or not ASCII at all, so adjacent non-ASCII text is excluded. */
function hostAt(text: string, from: number): string {
  const host = at(name, text, from).replace(/[._-]+$/u, "");
  const last = host.lastIndexOf(".") + 1;
  const foreign = host.slice(last).search(beyondAscii);
  return foreign > 0 ? host.slice(0, last + foreign) : host;
}

/**
 * A path ends at quotes, non-ASCII punctuation and symbols, or an unmatched closing bracket. Apostrophes and similar
 * marks inside a word are part of it.
 */
function endOfPath(text: string, from: number, before: string): number {
  const open: string[] = [];
  let end = from;
  for (const character of text.slice(from)) {
    const next = String.fromCodePoint(text.codePointAt(end + character.length) ?? 32);
    const joins = /['’·–]/u.test(character) && /[\p{L}\p{N}]/u.test(next) && !isClosing(character, before);
    if (/[\s\p{Cc}<>"`\\]/u.test(character)) break;
    if (!joins && (character === "'" || (beyondAscii.test(character) && /[\p{P}\p{S}]/u.test(character)))) break;
    if (/[([{]/u.test(character)) open.push(character);
    if (brackets.has(character) && open.pop() !== brackets.get(character)) break;
    end += character.length;
  }
  const path = text.slice(from, end).replace(trailing, "");
  // After a leading `_`, trailing underscores close the emphasis.
  return from + (before === "_" ? path.replace(/_+$/u, "") : path).length;
}

function isClosing(mark: string, before: string): boolean {
  return (mark === "'" && before === "'") || (mark === "’" && before === "‘");
}

/** Matches a sticky pattern at an offset. */
function at(pattern: RegExp, text: string, from: number): string {
  pattern.lastIndex = from;
  return pattern.exec(text)?.[0] ?? "";
}
