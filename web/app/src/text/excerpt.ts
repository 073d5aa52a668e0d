export interface Excerpt {
  readonly text: string;
  /** Whether this part matches the query. */
  readonly found: boolean;
}

/** Characters of context before the first match, and in total. */
const contextLength = 40;
const maxLength = 200;

/** Extracts the part of a text around the first match, with matches marked. */
export function excerpt(text: string, query: string): Excerpt[] {
  const words = foldInPlace(query)
    .split(/[\s"“”]+/u)
    .filter((word) => word !== "")
    .sort((a, b) => b.length - a.length);
  const flat = text.normalize("NFC").replace(/\s+/gu, " ");
  const lower = foldInPlace(flat);
  if (words.length === 0) return [{ text: flat.slice(0, maxLength), found: false }];
  const first = Math.min(...words.map((word) => lower.indexOf(word)).filter((at) => at >= 0));
  const from = Number.isFinite(first) && first > contextLength ? first - contextLength : 0;
  const parts: Excerpt[] = [];
  const add = (part: string, found: boolean) => part !== "" && parts.push({ text: part, found });
  let plain = from;
  const to = Math.min(flat.length, from + maxLength);
  for (let i = from; i < to;) {
    const word = words.find((other) => lower.startsWith(other, i));
    if (!word) {
      i++;
      continue;
    }
    add((plain === from && from > 0 ? "…" : "") + flat.slice(plain, i), false);
    add(flat.slice(i, i + word.length), true);
    plain = i += word.length;
  }
  add(
    (plain === from && from > 0 ? "…" : "") + flat.slice(plain, Math.max(plain, to)) + (to < flat.length ? "…" : ""),
    false,
  );
  return parts;
}

/** Folds case and accents as the search does, preserving offsets. */
function foldInPlace(text: string): string {
  return text.normalize("NFC").replace(/\P{ASCII}|[A-Z]/gu, (letter) => {
    const plain = letter.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();
    return plain.length === letter.length ? plain : letter;
  });
}
