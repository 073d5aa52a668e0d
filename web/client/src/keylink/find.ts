/**
 * Recognizes the keys of encrypted rooms in text. internal/keylink/find.go does the same in Go, and both are tested
 * with internal/keylink/testdata/vectors.json.
 */
import { decode, type Decoded } from "./decode.js";
import { knownKeys } from "./known-keys.js";

/** A key, or part of one. The indexes are those of the decoded text. */
export interface Found {
  /** The range to remove, which includes "#k=". */
  readonly start: number;
  readonly end: number;
  readonly key: string;
}

export const KEY_CHARACTERS = 22;
/** The shortest part of a key that is recognized without a room link around it: 48 of its 128 bits. */
const MIN_PART = 8;
/** The same for a known key whose letter case was changed. */
const MIN_FOLDED_PART = 14;
/** How far back a room's path is looked for. An access token may lie in between. */
const MAX_CONTEXT = 2_000;

/** Version 3 of Proofpoint URL Defense writes "*" for "#". */
const ROOM_BEFORE = /\/r\/[^/#?&*]+\/?(?:[#?&*](?:[^/]*[#?&*])?)?$/u;
/** What precedes a whole key that lacks "k=": a room's fragment, a parameter like it, or the name of a setting. */
const NAMED_BEFORE =
  /(?:\/r\/[^/#?&*]+\/?(?:(?:\?[^#]*)?#(?:.{0,10}(?:[^a-z\d]|3D))?|[?&]+(?:k(?:ey)?[=:]?)?)|#k=[^a-z\d]{1,4}|room[-_]?key[^a-z\d]{1,4})$/iu;
/** What precedes the key once a link has lost the punctuation that room names cannot have. */
const STRIPPED_WITH_SCHEME = /https?:[^/]+r[^/]+$/iu;
const STRIPPED_HOST = /^[a-z\d.-]+(?:\.[a-z]{2,}|:\d+)r[^A-Z]+$/u;

/** Whether the text holds a room key or part of one: in a link, however damaged, or as a key that this page knows. */
export function hasRoomKey(text: string, known = knownKeys()): boolean {
  return find(decode(text), known).length > 0;
}

/** Removes what `hasRoomKey` finds. The rest of each link stays. */
export function withoutRoomKeys(text: string, known = knownKeys()): string {
  return replaceKeys(text, known, false);
}

/** Like `withoutRoomKeys` for text that others read: a link keeps "#k=KEY", so that it opens no unencrypted room. */
export function redactRoomKeys(text: string, known = knownKeys()): string {
  return replaceKeys(text, known, true);
}

function replaceKeys(text: string, known: readonly string[], marks: boolean): string {
  for (; ; marks = false) {
    const decoded = decode(text);
    const found = find(decoded, known).sort((a, b) => a.start - b.start);
    if (found.length === 0) return text;
    let [rest, at] = ["", 0];
    for (const { start, end } of found) {
      rest += text.slice(at, Math.max(at, decoded.starts[start]!));
      if (marks && at <= decoded.starts[start]!) rest += placeholderFor(decoded.text.slice(start, end));
      at = Math.max(at, decoded.ends[end - 1]!);
    }
    text = rest + text.slice(at);
  }
}

function placeholderFor(found: string): string {
  if (found.endsWith("&")) return "k=KEY&";
  return /^[#?&]/u.test(found) ? "#k=KEY" : "";
}

export function find(decoded: Decoded, known: readonly string[]): Found[] {
  const marked = [...findMarked(decoded)];
  const named = [...findNamed(decoded)].filter(
    ({ end }) => !marked.some((other) => other.start < end && end <= other.end + 1),
  );
  return [...marked, ...named, ...findStripped(decoded), ...findKnown(decoded, known)];
}

/** Whole keys that have lost their "k=", or have markup after it. */
function* findNamed(decoded: Decoded): Iterable<Found> {
  const { text } = decoded;
  for (const { index: at } of text.matchAll(/(?=[\w-]{21}[AQgw])/gu)) {
    const key = wholeKeyAt(decoded, at);
    const before = key && NAMED_BEFORE.exec(text.slice(Math.max(0, at - MAX_CONTEXT), at))?.[0];
    if (!before) continue;
    const marker = before.search(before.includes("#") ? /#/u : /[?&]/u);
    yield { start: marker < 0 ? at : at - before.length + marker, end: at + KEY_CHARACTERS, key };
  }
}

/** Keys after "k=". The less it looks like a room link, the more the value must look like a key. */
function* findMarked(decoded: Decoded): Iterable<Found> {
  const { text, gaps } = decoded;
  for (const { index } of text.matchAll(/k=/giu)) {
    let at = index + 2;
    // "=3D" is "=" in quoted-printable, but a key can begin with "3D" too.
    if (text.startsWith("3D", at) && !wholeKeyAt(decoded, at)) at += 2;
    const whole = wholeKeyAt(decoded, at);
    const key = whole ?? partAt(decoded, at);
    const end = at + key.length;
    const separator = /[#?&*]/u.test(text[index - 1] ?? "") ? text[index - 1]! : "";
    const start = index - separator.length;
    const isFragment = separator === "#" || separator === "*";
    const isAlone = start === 0 || gaps.has(start) || !/[\p{L}\p{N}/]/u.test(text[start - 1]!);
    const isLikely = whole !== undefined || (key.length >= MIN_PART && looksRandom(key));
    const isWord = /^(?:[a-z]*|\d*)$/u.test(key) && key.length < KEY_CHARACTERS;
    let isKey: boolean;
    if (key === "" || key === "KEY") isKey = false;
    else if (ROOM_BEFORE.test(text.slice(Math.max(0, index - MAX_CONTEXT), index)))
      isKey = isLikely || (separator !== "" && ((isFragment && !gaps.has(at)) || !isWord));
    else if (isFragment) isKey = isLikely || (isAlone && !isWord && !gaps.has(at));
    else if (separator === "") isKey = isAlone && (whole !== undefined || (isLikely && !gaps.has(at)));
    else isKey = whole !== undefined && !text.startsWith("=", end);
    if (!isKey) continue;
    // A following access token needs the separator.
    yield separator !== "" && text.startsWith("&token=", end)
      ? { start: index, end: end + 1, key }
      : { start, end, key };
  }
}

/** Keys in links that were made into a room name: "https:HOSTrNAMEkKEY", or "/r/NAMEkKEY". */
function* findStripped(decoded: Decoded): Iterable<Found> {
  const { text, gaps } = decoded;
  for (const { 0: run, index } of text.matchAll(/[\p{L}\p{N}.:_-]{20,}/gu)) {
    for (let start = index, end = index + 1; end <= index + run.length; end++) {
      if (end < index + run.length && !gaps.has(end)) continue;
      const word = text.slice(start, end).replace(/[.:]+$/u, "");
      const at = strippedKeyIn(word, text.endsWith("/r/", start));
      if (at !== undefined) yield { start: start + at - 1, end: start + word.length, key: word.slice(at) };
      start = end;
    }
  }
}

function strippedKeyIn(word: string, isRoom: boolean): number | undefined {
  if (word.length > MAX_CONTEXT) return undefined;
  const at = word.length - KEY_CHARACTERS;
  if (at > 1 && word[at - 1] === "k" && isWhole(word.slice(at), 4)) {
    const before = word.slice(0, at - 1);
    if (STRIPPED_WITH_SCHEME.test(before) || STRIPPED_HOST.test(before) || (isRoom && /^.[^A-Z]{2,}$/u.test(before)))
      return at;
  }
  // Room names are cut at 64 characters. Capitals before the "k" suggest some other random ID.
  for (let cut = Math.max(1, at); cut <= word.length - MIN_PART; cut++) {
    if (word[cut - 1] !== "k" || !looksRandom(word.slice(cut))) continue;
    const before = word.slice(0, cut - 1);
    if (STRIPPED_WITH_SCHEME.test(before) && !/[A-Z].*[A-Z].*[A-Z]/u.test(before)) return cut;
  }
  return undefined;
}

function* findKnown({ text }: Decoded, known: readonly string[]): Iterable<Found> {
  if (known.length === 0) return;
  const folded = lowerCase(text);
  for (const key of known) {
    // A chosen key may contain words, which must not hold up ordinary text.
    const isRandom = changes(key) >= 4;
    for (const [start, end] of sharedRuns(text, key, MIN_PART))
      if (end - start === KEY_CHARACTERS || (isRandom && changes(text.slice(start, end)) >= 2))
        yield { start, end, key: text.slice(start, end) };
    if (isRandom)
      for (const [start, end] of sharedRuns(folded, lowerCase(key), MIN_FOLDED_PART))
        yield { start, end, key: text.slice(start, end) };
  }
}

/** The longest ranges of the text, of at least `least` characters, that are also in the key. */
function* sharedRuns(text: string, key: string, least: number): Iterable<[start: number, end: number]> {
  for (let from = 0; from + least <= key.length; from++) {
    const part = key.slice(from, from + least);
    for (let start = text.indexOf(part); start >= 0; start = text.indexOf(part, start + 1)) {
      if (from > 0 && text[start - 1] === key[from - 1]) continue;
      let length = least;
      while (from + length < key.length && text[start + length] === key[from + length]) length++;
      yield [start, start + length];
    }
  }
}

/** The complete key that begins at `at`, if there is one. It may be broken across lines. */
export function wholeKeyAt({ text, gaps }: Decoded, at: number): string | undefined {
  const end = at + KEY_CHARACTERS;
  const key = text.slice(at, end);
  // Underscores may close Markdown emphasis, or Proofpoint's wrapper.
  if (!gaps.has(end) && /^_{0,2}[a-z\d-]/iu.test(text.slice(end, end + 3))) return undefined;
  let breaks = 0;
  for (let i = at + 1; i < end; i++) if (gaps.has(i)) breaks++;
  return breaks <= 2 && isWhole(key, breaks === 0 ? 4 : 7) ? key : undefined;
}

/** The key characters from `at` on. They continue after white space only with what is not a word. */
function partAt({ text, gaps }: Decoded, at: number): string {
  const run = /^[\w-]*/u.exec(text.slice(at, at + 4 * KEY_CHARACTERS))![0];
  let length = 0;
  for (let end = 1; end <= run.length && length < KEY_CHARACTERS; end++) {
    if (end < run.length && !gaps.has(at + end)) continue;
    if (length > 0 && changes(run.slice(length, end)) < 2) break;
    length = end;
  }
  return run.slice(0, length);
}

/** The last of the 22 characters holds only two bits (RFC 4648, section 3.5). */
function isWhole(key: string, leastChanges: number): boolean {
  return /^[\w-]{21}[AQgw]$/u.test(key) && /[A-Z]/u.test(key) && changes(key) >= leastChanges;
}

export function looksRandom(part: string): boolean {
  return /^[\w-]+$/u.test(part) && /.[A-Z]/u.test(part) && 3 * changes(part) >= part.length;
}

/** How often lower case, upper case and other characters alternate: 2 times in 3 for a key, and rarely in words. */
function changes(part: string): number {
  return (part.match(/[a-z]+|[A-Z]+|[^a-zA-Z]+/gu)?.length ?? 1) - 1;
}

/** Preserves the indexes, unlike `toLowerCase` on all of Unicode. */
function lowerCase(text: string): string {
  return text.replace(/[A-Z]+/gu, (letters) => letters.toLowerCase());
}
