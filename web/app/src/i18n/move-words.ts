import { moveUsers as en } from "./en/move-users";
import type { Locale } from "./language.svelte";
import { moveUsers as zh } from "./zh/move-users";

/** Strings that are not part of the first download. */
export function moveWords(locale: Locale): typeof en {
  return locale === "zh-CN" ? zh : en;
}
