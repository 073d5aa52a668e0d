import type { Conversation, MentionOptions, UnreachedMention, User } from "@hubbub/client";
import { mentionsAt, withoutCode, type Mentionable } from "../../text/mention";
import type { Entry } from "../../text/timeline";
import type { Page } from "../app/page.svelte";
import type { VoiceClient } from "../app/voice-client";

/** What a chat knows of the user's rights to mention, and where it reports a refusal. */
export interface MentionRules {
  readonly page: Pick<Page, "language" | "toasts">;
  /** Whether the user is a host of the room. */
  readonly mayMentionAll: () => boolean;
  /** Whether another user is. Only an ephemeral room needs it, where the server does not check. */
  readonly isHost?: (user: string) => boolean;
}

/** The chat's state, as reactive getters. */
interface Sources {
  readonly conversation: () => Conversation | undefined;
  /** Those who are present or have written here. */
  readonly people: () => readonly Mentionable[];
  readonly rules: MentionRules | undefined;
}

/** These work whatever the language of the app. */
const everybody: readonly Mentionable[] = [
  { id: "*", name: "everyone" },
  { id: "*", name: "所有人" },
  { id: "@here", name: "here" },
  { id: "@here", name: "在线成员" },
];
const isEverybody = ({ id }: Mentionable) => id === "*" || id === "@here";
const isNamesake = (a: Mentionable, b: Mentionable) => a.name.toLowerCase() === b.name.toLowerCase();

/** The server's limit per message. */
const maxNames = 50;
const maxFound = 200;

/** The names among `known` that a text mentions. */
function namedIn(text: string, known: readonly Mentionable[]): Mentionable[] {
  const found = mentionsAt(withoutCode(text), known).map(({ user, text: said }) => ({ id: user, name: said.slice(1) }));
  return found.filter((one, i) => found.findIndex((other) => other.id === one.id && isNamesake(one, other)) === i);
}

/**
 * Whom a chat's messages can mention. The server resolves the names in a stored message; in an ephemeral room, each
 * reader does.
 */
export class Mentions {
  /** Accounts found by search. */
  #found = $state.raw<readonly Mentionable[]>([]);
  #groups = $state.raw<readonly Mentionable[]>([]);
  /** Those chosen from a list for the message being written, who take precedence over namesakes. */
  #picked: readonly Mentionable[] = [];
  readonly #client: VoiceClient;
  readonly #sources: Sources;

  constructor(client: VoiceClient, sources: Sources) {
    this.#client = client;
    this.#sources = sources;
  }

  /** The suggestions, without the user. */
  readonly people = $derived.by(() => {
    const all = [...this.#sources.people(), ...this.#groups, ...this.#found, ...this.#offeredEverybody()];
    const seen: Record<string, true> = Object.create(null) as Record<string, true>;
    return all.filter(({ id }) => id !== this.#client.user?.id && !seen[id] && (seen[id] = true));
  });

  /** Keeps the groups current. Returns an unsubscribe function. */
  followGroups(): () => void {
    const read = async () => {
      const groups = await this.#client.groups.list().catch(() => []);
      const moderates = this.#client.permissions?.may("manage_groups");
      this.#groups = groups
        .filter((group) => moderates || !group.restrictMentions)
        .map(({ id, name }) => ({ id: `group:${id}`, name }));
    };
    void read();
    return this.#client.groups.on("changed", () => void read());
  }

  /** Searches accounts by name for suggestions in a room. */
  async lookUp(name: string): Promise<void> {
    if (this.#sources.conversation()?.kind !== "room") return;
    const people = await this.#client.accounts.find(name).catch(() => []); // forbidden for guests
    const others = this.#found.filter(({ id }) => !people.some((person) => person.id === id));
    this.#found = [...others, ...people].slice(-maxFound);
  }

  pick({ id, name }: Mentionable): void {
    const others = this.#picked.filter((one) => one.id !== id || one.name !== name);
    this.#picked = [...others, { id, name }].slice(-maxNames);
  }

  /** The picks that a text still names, to be stored with it. */
  pickedIn(text: string): Mentionable[] | undefined {
    return this.#picked.length > 0 ? namedIn(text, this.#picked) : undefined;
  }

  /** The options for sending a text, or for saving it in place of `edited`. */
  take(text: string, edited?: Entry): MentionOptions {
    const preferred = [...this.#picked, ...(edited?.mentionNames ?? [])];
    // What a search has happened to find must not decide between namesakes.
    const near = [...this.#sources.people(), ...this.#groups].filter(({ id }) => id !== this.#client.user?.id);
    const others = near.filter((one) => !preferred.some((other) => isNamesake(one, other)));
    const mentionNames = namedIn(text, [...everybody, ...preferred, ...others]).slice(0, maxNames);
    this.#picked = [];
    if (!this.#sources.conversation() && this.#sources.rules?.isHost && !this.#sources.rules.mayMentionAll())
      this.report(mentionNames.filter(isEverybody).map((name) => ({ ...name, reason: "forbidden" })));
    // A server of an earlier release uses only `mentions`.
    const mentions = mentionNames.map(({ id }) => id).filter((id, i, ids) => id !== "@here" && ids.indexOf(id) === i);
    return { mentions, mentionNames, parseMentions: true };
  }

  /** Resolves the mentions of a message in an ephemeral room. */
  resolve(text: string, from: User): Pick<Entry, "mentions" | "mentionNames"> {
    if (!/[@＠]/u.test(text)) return {};
    const all = this.#sources.rules?.isHost?.(from.id) ? everybody : [];
    const mentionNames = namedIn(text, [...all, ...this.#self, ...this.#sources.people()]);
    return { mentionNames, mentions: mentionNames.map((name) => (isEverybody(name) ? "*" : name.id)) };
  }

  /** The names to highlight in a message. `*` stands for `@here` too. */
  in({ mentions = [], mentionNames }: Entry): readonly Mentionable[] {
    if (!mentionNames && mentions.length === 0) return [];
    const names =
      mentionNames ?? [...everybody, ...this.#self, ...this.people].filter(({ id }) => mentions.includes(id));
    // Of namesakes, the first is highlighted.
    const own = names.filter(({ id }) => id === this.#client.user?.id);
    return [...own, ...names].map((name) => (isEverybody(name) ? { ...name, id: "*" } : name));
  }

  /** Shows the sender which mentions notified nobody. */
  report(unreached: readonly UnreachedMention[]): void {
    const page = this.#sources.rules?.page;
    for (const reason of ["forbidden", "no_access", "too_many"] as const) {
      const names = unreached.filter((one) => one.reason === reason && one.name !== "").map(({ name }) => `@${name}`);
      if (page && names.length > 0)
        page.toasts.show(page.language.t.inbox.unreached[reason](page.language.list(names)));
    }
  }

  get #self(): readonly Mentionable[] {
    return this.#client.user ? [this.#client.user] : [];
  }

  #offeredEverybody(): Mentionable[] {
    const { rules, conversation } = this.#sources;
    if (!rules || !(conversation()?.kind === "group" || rules.mayMentionAll())) return [];
    const { chat, inbox } = rules.page.language.t;
    return [
      { id: "*", name: chat.everyone },
      { id: "@here", name: inbox.here },
    ];
  }
}
