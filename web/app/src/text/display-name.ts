/**
 * Invisible characters that the server rejects in names: controls, bidi marks and zero-width spaces. Those needed by
 * scripts or emoji are allowed: joiners, visible Arabic signs (Prepended_Concatenation_Mark in Unicode's PropList.txt)
 * and flag tags.
 */
const hidden =
  /(?![\u200c\u200d\u0600-\u0605\u06dd\u070f\u0890\u0891\u08e2\u{110bd}\u{110cd}\u{e0020}-\u{e007f}])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;
const maxLength = 64;

/**
 * Sanitizes a display name for the server. Phones and chat apps wrap copied names in invisible bidi marks that users
 * cannot delete.
 */
export function toName(typed: string): string {
  const name = typed
    .replace(/[\t\r\n\u2028\u2029]+/gu, " ")
    .replace(hidden, "")
    .trim();
  return [...name].slice(0, maxLength).join("").trim();
}
