import type { Conversation, Post, Reaction, User } from "@hubbub/client";
import type { Entry } from "../../text/timeline";

/**
 * Removes what blocked users say and show. State classes pass their data through it before any component gets it, and
 * `test/block-filter.test.ts` fails for code that reads around them. Results follow the block list reactively.
 */
export class BlockFilter {
  readonly #list: () => readonly User[] | undefined;
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- replaced, never changed
  readonly #ids = $derived.by(() => new Set(this.users.map(({ id }) => id)));

  constructor(list: () => readonly User[] | undefined) {
    this.#list = list;
  }

  /** The blocked users. */
  get users(): readonly User[] {
    return this.#list() ?? [];
  }

  has(user: string | undefined): boolean {
    return user !== undefined && this.#ids.has(user);
  }

  /** For lists of users who do something, such as typing. */
  people<T extends User>(people: readonly T[]): T[] {
    return people.filter(({ id }) => !this.has(id));
  }

  /** For messages outside their conversation, such as pins and search results. */
  posts<T extends Post>(posts: readonly T[]): T[] {
    return posts.filter(({ from, spoken, files }) => {
      const speaker = spoken && files?.[0]?.recording?.speakers[spoken.speaker];
      return !this.has(from.id) && !this.has(speaker?.user.id);
    });
  }

  /** A blocked user's message keeps its place, without content unless the user has `revealed` it. */
  entry(entry: Entry, revealed = false): Entry {
    const { key, kind, user, name, own, time, delivery, seq, reactions } = entry;
    if (this.has(user) && !revealed && (kind === "message" || kind === "whisper"))
      return { key, kind, user, name, own, time, delivery, text: "", blocked: true, ...(seq !== undefined && { seq }) };
    if (!reactions?.some(({ users }) => users.some((id) => this.has(id)))) return entry;
    return { ...entry, reactions: reactions.flatMap((reaction) => this.#reaction(reaction) ?? []) };
  }

  /** Drops the preview of a blocked user's message. */
  conversation(conversation: Conversation): Conversation {
    const { latest, ...rest } = conversation;
    return this.has(latest?.from.id) ? rest : conversation;
  }

  /** Also for gaps and pending captions. */
  captions<T extends { user?: User; by?: User }>(captions: readonly T[]): T[] {
    return captions.filter(({ user, by }) => !this.has(user?.id) && !this.has(by?.id));
  }

  #reaction({ emoji, count, users }: Reaction): Reaction | undefined {
    const others = users.filter((id) => !this.has(id));
    const left = count - (users.length - others.length);
    return left > 0 ? { emoji, count: left, users: others } : undefined;
  }
}
