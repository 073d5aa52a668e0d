import type { Account, User } from "@hubbub/client";
import { cleanupWords } from "../i18n/cleanup-words";
import type { Language } from "../i18n/language.svelte";

/** Says who has banned a user from the server, when and why, as far as that is known. */
export function describeBan(
  { createdAt, by, reason }: NonNullable<Account["ban"]>,
  language: Language,
  label: (user: User) => string,
): string {
  const words = cleanupWords(language.locale).ban;
  const who = by ? words.by(label(by)) : words.byUnknown;
  const when = language.when.ago(createdAt, Date.now());
  return [who, when, reason && words.because(reason)].filter(Boolean).join(" · ");
}
