/** Neither browsers nor speech-to-text services list their languages. They report an unknown one when it is used. */
const tags = `
  ar-SA bn-BD cs-CZ da-DK de-DE el-GR en-US es-ES fa-IR fi-FI fr-FR he-IL hi-IN hu-HU id-ID it-IT ja-JP ko-KR ms-MY
  nl-NL pl-PL pt-BR ro-RO ru-RU sv-SE ta-IN th-TH tr-TR uk-UA ur-PK vi-VN zh-CN zh-TW`
  .trim()
  .split(/\s+/u);

/** The spoken languages in alphabetical order. They include `current`, which a program may have set to any tag. */
export function languageChoices(locale: string, current: string): { value: string; label: string }[] {
  const names = new Intl.DisplayNames([locale], { type: "language", languageDisplay: "standard" });
  const nameOf = (tag: string) => {
    try {
      return names.of(tag) ?? tag;
    } catch {
      return tag;
    }
  };
  return [...new Set(current ? [...tags, current] : tags)]
    .map((value) => ({ value, label: nameOf(value) }))
    .sort((a, b) => a.label.localeCompare(b.label, locale));
}
