import { suggest } from "./name-search";

/** A mentionable user. */
export interface Mentionable {
  readonly id: string;
  readonly name: string;
}

/** A mention being typed. */
export interface MentionQuery {
  /** The offset of the `@`. */
  readonly at: number;
  readonly typed: string;
  readonly candidates: Mentionable[];
}

/** A mention in a text. */
export interface Mention {
  readonly at: number;
  readonly user: string;
  /** The source text, including the `@`. */
  readonly text: string;
}

const partialMention = /(?:^|[^\p{ASCII}]|[\s(])[@＠]([^@＠\n]{0,40})$/u;

/** The unfinished mention before the caret, with ranked candidates; null if there is none. */
export function mentionQuery(text: string, caret: number, people: readonly Mentionable[]): MentionQuery | null {
  const match = partialMention.exec(text.slice(0, caret));
  if (!match) return null;
  const typed = match[1]!;
  // A full name followed by a space completes the mention.
  if (/\s$/u.test(typed) && people.some(({ name }) => name.toLowerCase() === typed.trim().toLowerCase())) return null;
  const candidates = suggest(typed, people).map(({ id, name }) => ({ id, name }));
  return { at: caret - typed.length - 1, typed, candidates };
}

/** Scripts without word spacing, or with attached suffixes. */
const spaceless =
  /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Hangul}\p{Script=Bopomofo}\p{Script=Thai}\p{Script=Lao}\p{Script=Khmer}\p{Script=Myanmar}]/u;
const wordContinues = /^[-'’]?([\p{L}\p{M}\p{N}])/u;
const possessive = /^['’]s?(?![\p{L}\p{N}])/iu;

/** Whether `name` ends at a word boundary when followed by `rest`. */
function isWhole(name: string, rest: string): boolean {
  const next = wordContinues.exec(rest)?.[1];
  return next === undefined || spaceless.test(next) || spaceless.test([...name].at(-1)!) || possessive.test(rest);
}

/**
 * Finds mentions in order, ignoring case. The longest name that ends at a word boundary wins, so "@Anna" is not Ann.
 * Users with the same name are all mentioned.
 */
export function mentionsAt(text: string, people: readonly Mentionable[]): Mention[] {
  const found: Mention[] = [];
  const named = people.filter(({ name }) => name !== "").sort((a, b) => b.name.length - a.name.length);
  // Chinese and Japanese input methods can produce the full-width sign.
  for (const { index: at } of text.matchAll(/[@＠]/gu)) {
    // Skip email addresses.
    if (/[a-z\d.-]/iu.test(text[at - 1] ?? "")) continue;
    const begins = (name: string) => {
      const end = at + 1 + name.length;
      return same(text.slice(at + 1, end), name) && isWhole(name, text.slice(end));
    };
    const name = named.find((person) => begins(person.name))?.name;
    if (name === undefined) continue;
    const said = text.slice(at, at + 1 + name.length);
    for (const person of named) if (same(person.name, name)) found.push({ at, user: person.id, text: said });
  }
  return found;
}

const code =
  /(?<!`)(`{3,})(?!`)[^]*?(?<!`)\1(?!`)|^[ \t]*```[^]*|(?<!`)(``?)(?!`)[^\n]*?(?<!`)\2(?!`)|https?:\/\/[!-~]+/gimu;

/** Blanks code and links, where an `@` mentions nobody. */
export function withoutCode(text: string): string {
  return text.replace(code, "\n");
}

function same(a: string, b: string): boolean {
  return a.length === b.length && a.toLowerCase() === b.toLowerCase();
}
