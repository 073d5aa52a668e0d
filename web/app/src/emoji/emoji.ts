import data from "./emoji.txt?raw";

export interface Emoji {
  readonly emoji: string;
  /** The Unicode group: 0 smileys, 1 people, 3 nature, 4 food, 5 places, 6 activities, 7 objects, 8 symbols, 9 flags. */
  readonly group: number;
  /** The name followed by keywords, in English and Chinese. */
  readonly en: readonly string[];
  readonly zh: readonly string[];
}

export const all: readonly Emoji[] = data
  .trimEnd()
  .split("\n")
  .map((line) => {
    const [emoji = "", group = "", en = "", zh = ""] = line.split("\t");
    return { emoji, group: Number(group), en: en.split("|"), zh: zh.split("|") };
  });

/** Searches in English and Chinese. Exact matches rank before prefix matches. */
export function search(typed: string): Emoji[] {
  const wanted = typed.trim().toLowerCase().split(/\s+/u);
  const found: [Emoji, number][] = [];
  for (const emoji of all) {
    const words = [...emoji.en, ...emoji.zh];
    let rank = 0;
    for (const part of wanted) {
      const best = words.findIndex(
        (word) => word.startsWith(part) || word.includes(` ${part}`) || (isChinese(part) && word.includes(part)),
      );
      if (best < 0) {
        rank = -1;
        break;
      }
      rank += words.includes(part) ? 0 : best === 0 || best === emoji.en.length ? 1 : 2;
    }
    if (rank >= 0) found.push([emoji, rank]);
  }
  return found.sort(([, a], [, b]) => a - b).map(([emoji]) => emoji);
}

function isChinese(text: string): boolean {
  return /^\p{Script=Han}/u.test(text);
}
