import { invites as en } from "./en/invites";
import type { Locale } from "./language.svelte";
import { invites as zh } from "./zh/invites";

/** Strings that are not part of the first download. */
export function inviteWords(locale: Locale): typeof en {
  return locale === "zh-CN" ? zh : en;
}
