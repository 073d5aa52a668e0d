import type { ReadersChange, User } from "@hubbub/client";
import type { Dictionary } from "./en";
import { readers as en } from "./en/readers";
import type { Locale } from "./language.svelte";
import { readers as zh } from "./zh/readers";

interface SystemPost {
  text: string;
  removed?: User | undefined;
  readers?: ReadersChange | undefined;
}

/** The sentence of a system message by `author`, or undefined for another message. */
export function describeSystemPost(
  { text, removed, readers }: SystemPost,
  author: string,
  { t, locale }: { t: Dictionary; locale: Locale },
  label: (user: User) => string,
): string | undefined {
  const nameOf = (user: User) => (user.name ? label(user) : t.home.deletedUser);
  if (removed) return t.moderation.group.removed(author, nameOf(removed));
  if (!readers) return undefined;
  const sentences = locale === "zh-CN" ? zh : en;
  if (!Object.hasOwn(sentences, readers.change)) return `${author}: ${text}`; // from a newer server
  return sentences[readers.change](author, readers.user ? nameOf(readers.user) : (readers.group ?? ""), readers);
}
