import { captionViews as en } from "../i18n/en/caption-views";
import type { Locale } from "../i18n/language.svelte";
import { captionViews as zh } from "../i18n/zh/caption-views";

/** Strings that load with the caption views, to keep them out of the first download. */
export function captionWords(locale: Locale): typeof en {
  return locale === "zh-CN" ? zh : en;
}
