import type { People } from "../state/app/people.svelte";
import type { Mentionable } from "../text/mention";
import { plain } from "../text/plain";

/** A stored message, or an entry of a chat. */
interface Message {
  readonly text: string;
  readonly mentionNames?: readonly Mentionable[] | undefined;
}

/** A message as plain text for a list, quote or label. Like the message itself, it mentions accounts' present names. */
export function previewOf({ text, mentionNames }: Message, people: Pick<People, "accountName">): string {
  return plain(text, mentionNames, (user) => people.accountName(user));
}
