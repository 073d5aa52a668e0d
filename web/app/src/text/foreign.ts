/** Stop words that are frequent in English and rare in other languages. */
const english = new Set(
  "the and is are was were you your i'm it's to of that this for with not have has do don't what when where how can will we they my me our be at from it if but about just there".split(
    " ",
  ),
);

const nonProse = /https?:\/\/\S+|@\S+|`[^`]*`/gu;

/** The fraction of `letters` that match a pattern. */
function fraction(letters: readonly string[], pattern: RegExp): number {
  return letters.filter((letter) => pattern.test(letter)).length / letters.length;
}

/**
 * Guesses from script and stop words whether a text is in another language than `locale`. Only used to offer a
 * translation.
 */
export function seemsForeign(text: string, locale: string): boolean {
  const words = text.replace(nonProse, " ");
  const letters = words.match(/\p{L}/gu) ?? [];
  if (letters.length < 2) return false;
  // A Han character counts for several letters. Kana indicates Japanese.
  const chinese =
    fraction(letters, /\p{Script=Han}/u) > 0.25 && !/[\p{Script=Hiragana}\p{Script=Katakana}]/u.test(words);
  if (locale.startsWith("zh")) return !chinese && letters.length > 3;
  if (fraction(letters, /\p{Script=Latin}/u) < 0.7) return true;
  const all =
    words
      .toLowerCase()
      .replace(/’/gu, "'")
      .match(/[\p{L}']+/gu) ?? [];
  return all.length >= 3 && all.filter((word) => english.has(word)).length * 10 < all.length;
}
