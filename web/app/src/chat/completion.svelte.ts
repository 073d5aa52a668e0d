import type { EmojiCatalog, NamedEmoji } from "../emoji/catalog.svelte";
import type { Language } from "../i18n/language.svelte";
import type { Home } from "../state/home/home.svelte";
import type { BotCommands } from "../state/room/bot-commands.svelte";
import type { Chat } from "../state/room/chat.svelte";
import type { RoomChat } from "../state/room/room-chat.svelte";
import { commandOf, commandsFor } from "../text/bot-command";
import { mentionQuery, type Mentionable } from "../text/mention";
import { suggestRooms } from "../text/room-links";
import { typedToken } from "../text/typed-token";
import { beginsWhisper, type Recipient, type WhisperCommand } from "../text/whisper-command";

export interface Suggestion extends Recipient {
  /** The subtitle. */
  about?: string;
  /** The bot that owns the command. */
  bot?: string;
  /** Replaces the avatar of a built-in command or a room. */
  icon?: "whisper" | "hash" | "speaker";
  emoji?: NamedEmoji;
  /** The text that an emoji or room puts into the draft. */
  inserts?: string;
}

/** The composer's state, as reactive getters. */
export interface Composing {
  readonly chat: Chat;
  readonly room: RoomChat | undefined;
  /** The present name of a user, who may have written under another. */
  readonly nameOf: (person: Mentionable) => string;
  /** The joined room's other participants. */
  readonly others: readonly Recipient[];
  /** The recipient that the user has chosen for a private message. */
  readonly target: Recipient | null;
  readonly command: WhisperCommand;
  readonly bots: BotCommands;
  /** Whether the text field is still in the document. */
  readonly mounted: boolean;
  /** Replaces a part of the draft, and puts the caret behind it. */
  replace(from: number, to: number, by: string): void;
}

const maxTokens = 8;

/** Suggestions for what is being typed before the caret. */
export class Completion {
  caret = $state(0);
  highlighted = $state(0);
  #dismissed = $state(false);
  readonly #composing: Composing;
  readonly #language: Language;
  readonly #emoji: EmojiCatalog;
  readonly #home: Pick<Home, "listedRooms" | "titleOf">;

  constructor(
    composing: Composing,
    language: Language,
    emoji: EmojiCatalog,
    home: Pick<Home, "listedRooms" | "titleOf">,
  ) {
    this.#emoji = emoji;
    this.#home = home;
    this.#composing = composing;
    this.#language = language;
  }

  readonly mention = $derived.by(() => {
    const { chat, target, command } = this.#composing;
    if (target || command.kind !== "none" || !/[@＠]/u.test(chat.draft)) return null;
    const people = chat.people.map((person) => ({ id: person.id, name: this.#composing.nameOf(person) }));
    return mentionQuery(chat.draft, this.caret, people);
  });

  /** The entries of the `/` menu. */
  readonly #slashMenu = $derived.by((): Suggestion[] => {
    const { chat, room, target, command, bots } = this.#composing;
    const { t } = this.#language;
    if (target || chat.editing || command.kind !== "none") return [];
    const ofBots = commandsFor(chat.draft, bots.all)
      .slice(0, 8)
      .map(({ name, about, bot, away }) => ({
        user: bot.id,
        name: `/${name}`,
        about: away ? t.bots.isAway(bot.name) : about,
        bot: bot.name,
      }));
    const whispers = room && beginsWhisper(chat.draft) && !commandOf(chat.draft, bots.all);
    return whispers ? [{ user: "", name: "/w", about: t.chat.whisperCommand, icon: "whisper" }, ...ofBots] : ofBots;
  });

  readonly #token = $derived.by(() => {
    const { chat, command } = this.#composing;
    return command.kind === "naming" ? null : typedToken(chat.draft, this.caret);
  });

  /** The emoji or rooms that match the token. */
  readonly #tokenMenu = $derived.by((): Suggestion[] => {
    const token = this.#token;
    if (!token) return [];
    if (token.kind === "emoji")
      return this.#emoji
        .suggest(token.typed, this.#composing.chat.encrypted)
        .slice(0, maxTokens)
        .map((emoji) => ({ user: emoji.text, name: `:${emoji.name}:`, emoji, inserts: emoji.text }));
    // Only the name goes into the message: it outlasts a new title, and carries no key as a link would.
    return suggestRooms(token.typed, this.#home.listedRooms)
      .slice(0, maxTokens)
      .map(({ name, lasting }) => ({
        user: name,
        name: this.#home.titleOf(name),
        icon: lasting?.textOnly ? "hash" : "speaker",
        inserts: `#${name}`,
      }));
  });

  readonly candidates = $derived.by((): Suggestion[] => {
    const { command } = this.#composing;
    if (this.#dismissed) return [];
    if (this.#slashMenu.length > 0) return this.#slashMenu;
    if (this.#tokenMenu.length > 0) return this.#tokenMenu;
    if (this.mention) return this.mention.candidates.slice(0, 6).map(({ id, name }) => ({ user: id, name }));
    return command.kind === "naming" ? command.candidates.slice(0, 6) : [];
  });

  /** The accessible name of the list. */
  get label(): string {
    const { t } = this.#language;
    if (this.#slashMenu.length > 0) return t.bots.suggestions;
    if (this.#tokenMenu.length > 0) return this.#token?.kind === "emoji" ? t.emoji.title : t.formatting.rooms;
    return this.mention ? t.chat.mentionSuggestions : t.chat.suggestions;
  }

  /** Starts over after the user has changed the draft. */
  reset(): void {
    this.highlighted = 0;
    this.#dismissed = false;
  }

  choose(chosen: Suggestion): void {
    const composing = this.#composing;
    const { chat, room, command } = composing;
    if (this.#slashMenu.length > 0) composing.replace(0, chat.draft.length, `${chosen.name} `);
    else if (this.#token && chosen.inserts) composing.replace(this.#token.at, this.caret, `${chosen.inserts} `);
    else if (this.mention) {
      chat.mentions.pick({ id: chosen.user, name: chosen.name });
      composing.replace(this.mention.at, this.caret, `@${chosen.name} `);
    } else {
      chat.draft = command.kind === "none" ? "" : (command.text ?? "");
      room?.whisperTo(chosen);
    }
  }

  /** Returns whether the list has used the key. */
  handleKey(event: KeyboardEvent): boolean {
    const { length } = this.candidates;
    const current = this.candidates[this.highlighted] ?? this.candidates[0];
    if (!current) return false;
    switch (event.key) {
      case "ArrowDown":
        this.highlighted = (this.highlighted + 1) % length;
        break;
      case "ArrowUp":
        this.highlighted = (this.highlighted - 1 + length) % length;
        break;
      case "Escape":
        this.#dismissed = true;
        event.stopPropagation();
        break;
      case "Enter":
      case "Tab":
        this.choose(current);
        break;
      default:
        return false;
    }
    event.preventDefault();
    return true;
  }
}
