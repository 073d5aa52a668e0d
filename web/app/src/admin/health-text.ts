import type { CheckFinding } from "@hubbub/client";
import { health as en } from "../i18n/en/health";
import type { Locale } from "../i18n/language.svelte";
import { health as zh } from "../i18n/zh/health";

/** These texts load with the server settings, not with the page. */
export const healthText = (locale: Locale): typeof en => (locale === "zh-CN" ? zh : en);

/** A finding of a newer server is shown in its own words. */
export function findingText(text: typeof en, { code, count = 0, message, advice }: CheckFinding): string {
  const known: Partial<Record<string, (count: number) => string>> = text.finding;
  return known[code]?.(count) ?? `${message} ${advice}`;
}
