/**
 * Adds the likely region to a BCP 47 tag, as in `de-DE` for `de`: browsers name the languages that they recognize with
 * one. An invalid tag is returned as it is.
 */
export function recognitionLanguage(tag: string): string {
  try {
    const { language, region } = new Intl.Locale(tag).maximize();
    return region ? `${language}-${region}` : language;
  } catch {
    return tag;
  }
}
