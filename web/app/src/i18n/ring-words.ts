import { rings as en } from "./en/rings";
import type { Locale } from "./language.svelte";
import { rings as zh } from "./zh/rings";

/** Strings that are not part of the first download. */
export function ringWords(locale: Locale): typeof en {
  return locale === "zh-CN" ? zh : en;
}
