import { fold } from "./fold";

/** Scripts whose names have no spaces between their parts, so that a given name begins anywhere. */
const unspaced = /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Hangul}]/u;

/** What stands between the parts of such a name, and may or may not be typed. */
const separators = /[\s·・]/gu;

/** A name as `searchFor` compares it. Callers with long lists can cache it. */
export function searchKey(name: string): string {
  const folded = fold(name);
  return unspaced.test(folded) ? folded.replace(separators, "") : folded;
}

/** Returns a test for whether the name with this `searchKey` contains the typed text anywhere. */
export function searchFor(typed: string): (key: string) => boolean {
  const wanted = fold(typed);
  const joined = wanted.replace(separators, "");
  return (key) => key.includes(unspaced.test(key) ? joined : wanted);
}

/** The people whose whole name was typed, then those whose name begins so, and then all others. */
export function bestFirst<T extends { readonly name: string }>(typed: string, people: readonly T[]): T[] {
  const wanted = searchKey(typed);
  const distance = ({ name }: T) => {
    const key = searchKey(name);
    if (key === wanted) return 0;
    return key.startsWith(wanted) ? 1 : 2;
  };
  return people.toSorted((a, b) => distance(a) - distance(b));
}

/**
 * The people whom the typed text may mean, best first: it begins a word of their name, or is any part of a Chinese,
 * Japanese or Korean name. Case, accents and width do not count.
 */
export function suggest<T extends { readonly name: string }>(typed: string, people: readonly T[]): T[] {
  if (typed.trim() === "") return [...people];
  const wanted = fold(typed);
  // Folding leaves nothing of separators alone.
  if (wanted === "") return people.filter(({ name }) => name.startsWith(typed.trim()));
  const contains = searchFor(typed);
  const found = people.filter(({ name }) => {
    const key = searchKey(name);
    return unspaced.test(key) ? contains(key) : ` ${key}`.includes(` ${wanted}`);
  });
  return bestFirst(typed, found);
}
