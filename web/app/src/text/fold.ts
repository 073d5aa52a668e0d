/** Normalizes case, accents and word separators for substring search. */
export function fold(name: string): string {
  return name
    .normalize("NFKD")
    .replace(/\p{M}/gu, "")
    .replace(/[\s_-]+/gu, " ")
    .toLowerCase()
    .trim();
}
