import { limitMarks } from "./marks";

const cjk = /^[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Hangul}]+$/u;
const segmenter = new Intl.Segmenter(undefined, { granularity: "grapheme" });

/**
 * The initials of a name's first and last word. For a CJK name, the last two characters, which are the given name. An
 * emoji counts as one character. A phone caller has the phone that starts their name.
 */
export function initials(name: string): string {
  if (name.startsWith("☎ ")) return "☎";
  // A style sheet draws them, so they are not text of the document.
  const words = limitMarks(name)
    .trim()
    .split(/[\s._-]+/u)
    .filter((word) => word !== "");
  const first = words[0];
  if (!first) return "?";
  if (words.length === 1 && cjk.test(first)) return characters(first).slice(-2).join("");
  const last = words.length > 1 ? words.at(-1)! : "";
  return (head(first) + head(last)).toLocaleUpperCase() || "?";
}

function head(word: string): string {
  const [first] = segmenter.segment(word);
  return first?.segment ?? "";
}

function characters(word: string): string[] {
  return [...segmenter.segment(word)].map((s) => s.segment);
}
