import { hasRoomKey, secretIn, type SecretKind } from "@hubbub/client";
import type { EmojiCatalog } from "../emoji/catalog.svelte";
import type { Question } from "../state/app/confirmation.svelte";
import type { Connection } from "../state/app/connection.svelte";
import type { Page } from "../state/app/page.svelte";
import type { People } from "../state/app/people.svelte";
import { commandOf, slashWord } from "../text/bot-command";
import { parseWhisper } from "../text/whisper-command";
import type { Composing } from "./completion.svelte";

interface Dependencies {
  readonly page: Page;
  readonly connection: Connection;
  readonly people: People;
  readonly emoji: EmojiCatalog;
  readonly confirm: (question: Question) => Promise<boolean>;
}

/** Checks the composer's draft, and sends it as a message, a private message or an edit. */
export class Submission {
  /** Why the draft was not sent. */
  complaint = $state("");
  readonly #composing: Composing;
  readonly #app: Dependencies;
  /** Commands that the user has confirmed for a bot in an ephemeral room, where the server does not list them. */
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- nothing renders it
  readonly #unlisted = new Set<string>();

  constructor(composing: Composing, app: Dependencies) {
    this.#composing = composing;
    this.#app = app;
  }

  /** The recipient, if the message is private. */
  readonly recipient = $derived.by(() => {
    const { target, command } = this.#composing;
    return command.kind === "whisper" ? command.to : target;
  });

  readonly tray = $derived.by(() => {
    const { chat, command } = this.#composing;
    const { connection, people } = this.#app;
    // Private messages between guests are not stored, so they cannot have attachments.
    const isStored =
      !this.recipient || connection.home?.account !== undefined || people.of(this.recipient.user)?.account === true;
    return chat.editing || command.kind === "naming" || !isStored ? null : chat.trayFor(this.recipient?.user);
  });

  readonly empty = $derived.by(() => this.#composing.chat.draft.trim() === "" && !this.tray?.ready.length);

  /** Slow mode holds back new messages to the room. */
  readonly waiting = $derived.by(() => {
    const { chat } = this.#composing;
    return !this.recipient && !chat.editing && chat.slowMode.secondsLeft > 0;
  });

  /** The characters left until the limit. */
  readonly left = $derived.by(() => this.#composing.chat.limit - [...this.#composing.chat.draft].length);

  /** Sends the draft. An unknown command may be a mistyped private message, so it needs confirmation. */
  async submit(): Promise<void> {
    const { chat } = this.#composing;
    const secret = this.left >= 0 ? secretIn(chat.draft) : undefined;
    if (secret && !(await this.#reviewSecret(secret))) return;
    if (!chat.encrypted && this.left >= 0 && hasRoomKey(chat.draft) && !(await this.#reviewKey())) return;
    if (this.#unknownCommand() === undefined || this.left < 0 || (await this.#confirmCommand())) this.#send();
  }

  /** Returns a function that reports whether the draft and its destination are still the present ones. */
  #snapshot(): () => boolean {
    const now = this.#composing;
    const [chat, draft, target] = [now.chat, now.chat.draft, now.target];
    return () => now.mounted && now.chat === chat && chat.draft === draft && now.target === target;
  }

  async #reviewSecret(kind: SecretKind): Promise<boolean> {
    const unchanged = this.#snapshot();
    return (await this.#app.page.keyConsent.reviewSecret(this.#composing.chat.draft, kind)) && unchanged();
  }

  /** Asks about a room key while cancelling can still keep the draft. Resolves to whether to go on. */
  async #reviewKey(): Promise<boolean> {
    const { chat } = this.#composing;
    const unchanged = this.#snapshot();
    const reviewed = await this.#app.page.keyConsent.review(chat.draft);
    if (reviewed === undefined || !unchanged()) return false;
    chat.draft = reviewed;
    return true;
  }

  /** The draft's first word, if it looks like a command that neither the app nor a bot handles. */
  #unknownCommand(): string | undefined {
    const { chat, command, target, bots } = this.#composing;
    const word = chat.editing || command.kind !== "none" ? undefined : slashWord(chat.draft);
    if (word === undefined) return undefined;
    const known = target
      ? this.#app.people.of(target.user)?.bot
      : (commandOf(word, bots.all) ?? this.#unlisted.has(word));
    return known ? undefined : word;
  }

  /** Resolves to whether to go on. */
  async #confirmCommand(): Promise<boolean> {
    const { chat, room, target, others, bots } = this.#composing;
    const { page, people, confirm } = this.#app;
    const unchanged = this.#snapshot();
    if (!target) await bots.load(chat);
    if (!unchanged()) return false;
    const word = this.#unknownCommand();
    if (word === undefined) return true;
    const words = page.language.t.confirm.unknownCommand;
    const isWhisper = parseWhisper(chat.draft, []).kind !== "none";
    const title = (isWhisper ? words.unavailable : words.title)(word);
    const text = target ? words.textTo(people.label(target)) : words.text + (room ? words.whisperHint : "");
    if (!(await confirm({ title, text, yes: words.yes })) || !unchanged()) return false;
    if (!target && !chat.kept && others.some(({ user }) => people.of(user)?.bot)) this.#unlisted.add(word);
    return true;
  }

  #send(): void {
    const { chat } = this.#composing;
    if ((this.empty && !chat.editing?.files) || this.left < 0) return;
    this.complaint = this.#deliver();
    if (this.complaint === "") chat.draft = "";
  }

  /** Returns why the draft cannot be sent, or "" once it is on its way. */
  #deliver(): string {
    const { chat, room, target, command, others, bots } = this.#composing;
    const { page } = this.#app;
    const { t } = page.language;
    const { tray } = this;
    const expand = (text: string) => this.#app.emoji.expand(text.trim(), chat.encrypted);
    const draft = expand(chat.draft);
    if (chat.editing) {
      void page.attempt(chat.edit(chat.editing, draft));
      chat.editing = null;
    } else if (room && target && command.kind === "none") room.send(draft, target, tray?.take());
    else if (room && command.kind === "whisper") {
      if (command.text.trim() === "" && !tray?.ready.length) return t.chat.nothingToSay;
      room.send(expand(command.text), command.to, tray?.take());
    } else if (command.kind === "naming") {
      return others.length === 0 ? t.chat.nobodyElse : t.chat.nobodyNamed(command.typed.trim());
    } else if (this.waiting) {
      return t.moderation.slowMode.wait;
    } else {
      const botCommand = commandOf(draft, bots.all);
      if (botCommand?.away && this.complaint === "") {
        bots.invalidate(); // the bot may be back on retry
        return t.bots.isAway(botCommand.bot.name);
      }
      chat.sendMessage(draft, tray?.take());
    }
    return "";
  }
}
