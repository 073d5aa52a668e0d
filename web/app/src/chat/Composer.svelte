<script lang="ts">
  import { hasRoomKey } from "@hubbub/client";
  import { tick, untrack } from "svelte";
  import { useConfirm } from "../state/use-confirm";
  import AttachButton from "../files/AttachButton.svelte";
  import { Recorder } from "../files/recorder.svelte";
  import TrayList from "../files/TrayList.svelte";
  import VoiceRecorder from "../files/VoiceRecorder.svelte";
  import { useConnection, usePage, usePeople } from "../state/context";
  import type { Chat } from "../state/room/chat.svelte";
  import type { RoomChat } from "../state/room/room-chat.svelte";
  import { BotCommands } from "../state/room/bot-commands.svelte";
  import { commandOf, commandsFor, slashWord } from "../text/bot-command";
  import { mentionQuery } from "../text/mention";
  import { beginsWhisper, parseWhisper, type Recipient } from "../text/whisper-command";
  import Icon from "../ui/Icon.svelte";
  import EmojiPicker from "./EmojiPicker.svelte";
  import Suggestions, { type Suggestion } from "./Suggestions.svelte";
  import ComposerChip from "./ComposerChip.svelte";
  import ComposerStatus from "./ComposerStatus.svelte";

  interface Props {
    chat: Chat;
    /** The joined room and its other participants, which enable private messages. */
    room?: RoomChat | undefined;
    others?: readonly Recipient[];
    placeholder: string;
  }
  let { chat, room, others = [], placeholder }: Props = $props();
  const page = usePage();
  const connection = useConnection();
  const people = usePeople();
  const confirm = useConfirm();
  const { language } = page;
  const t = $derived(language.t.chat);
  const listId = $props.id();

  let field: HTMLTextAreaElement;
  let complaint = $state("");
  let highlighted = $state(0);
  let dismissed = $state(false);
  let caret = $state(0);
  let emoji = $state<HTMLElement | null>(null);

  const target = $derived(room?.target ?? null);
  const command = $derived(
    !room || target || chat.editing ? ({ kind: "none" } as const) : parseWhisper(chat.draft, others),
  );
  const mention = $derived(
    chat.kept && !target && command.kind === "none" ? mentionQuery(chat.draft, caret, chat.people) : null,
  );
  const bots = new BotCommands();
  /** The entries of the `/` menu. */
  const slashMenu = $derived.by((): Suggestion[] => {
    if (target || chat.editing || command.kind !== "none") return [];
    const ofBots = commandsFor(chat.draft, bots.all)
      .slice(0, 8)
      .map(({ name, about, bot, away }) => ({
        user: bot.id,
        name: `/${name}`,
        about: away ? language.t.bots.isAway(bot.name) : about,
        bot: bot.name,
      }));
    const whispers = room && beginsWhisper(chat.draft) && !commandOf(chat.draft, bots.all);
    return whispers ? [{ user: "", name: "/w", about: t.whisperCommand, icon: "whisper" }, ...ofBots] : ofBots;
  });
  const candidates = $derived.by((): Suggestion[] => {
    if (dismissed) return [];
    if (slashMenu.length > 0) return slashMenu;
    if (mention) return mention.candidates.slice(0, 6).map(({ id, name }) => ({ user: id, name }));
    return command.kind === "naming" ? command.candidates.slice(0, 6) : [];
  });
  /** The recipient, if the message is private. */
  const recipient = $derived(target ?? (command.kind === "whisper" ? command.to : null));
  /** Private messages between guests are not stored, so they cannot have attachments. */
  const isStored = $derived(
    !recipient || connection.home?.account !== undefined || people.of(recipient.user)?.account === true,
  );
  const tray = $derived(chat.editing || command.kind === "naming" || !isStored ? null : chat.tray);
  let recording = $state(false);
  const empty = $derived(chat.draft.trim() === "" && !tray?.ready.length);
  /** Slow mode holds back new messages to the room. */
  const waiting = $derived(!recipient && !chat.editing && chat.slowMode.secondsLeft > 0);
  const left = $derived(chat.limit - [...chat.draft].length);

  // Look up mention candidates who have not posted here.
  $effect(() => {
    const typed = mention?.typed.trim();
    if (!typed) return;
    const timer = setTimeout(() => void chat.lookUp(typed), 200);
    return () => clearTimeout(timer);
  });

  $effect(() => {
    if (!waiting && complaint === language.t.moderation.slowMode.wait) complaint = "";
  });

  // Handle focus requests from other components.
  $effect(() => {
    if (chat.focusRequests > 0) untrack(() => field.focus());
  });

  // Grow with the content, up to the CSS max-height.
  $effect(() => {
    void chat.draft;
    field.style.height = "auto";
    field.style.height = `${field.scrollHeight + 2}px`;
  });

  function oninput(event: Event) {
    complaint = "";
    highlighted = 0;
    dismissed = false;
    trackCaret();
    if (chat.draft.startsWith("/")) void bots.load(chat);
    if (!target && !chat.editing && !chat.draft.startsWith("/")) chat.kept?.type();
    if (event instanceof InputEvent && event.isComposing) return;
    // A complete name followed by a space turns the command into a recipient chip.
    if (command.kind === "whisper" && command.text === "" && /\s$/u.test(chat.draft)) choose(command.to);
  }

  function trackCaret() {
    caret = field.selectionStart;
  }

  function choose(person: Recipient) {
    if (slashMenu.length > 0) return replace(0, chat.draft.length, `${person.name} `);
    if (mention) return replace(mention.at, caret, `@${person.name} `);
    const text = command.kind === "whisper" ? command.text : "";
    chat.draft = text;
    room?.whisperTo(person);
  }

  function replace(from: number, to: number, by: string) {
    chat.draft = chat.draft.slice(0, from) + by + chat.draft.slice(to);
    caret = from + by.length;
    void tick().then(() => {
      field.focus();
      field.setSelectionRange(caret, caret);
    });
  }

  /** Commands that the user has confirmed for a bot in an ephemeral room, where the server does not list them. */
  const unlisted = new Set<string>();

  /** The draft's first word, if it looks like a command that neither the app nor a bot handles. */
  function unknownCommand(): string | undefined {
    const word = chat.editing || command.kind !== "none" ? undefined : slashWord(chat.draft);
    if (word === undefined) return undefined;
    const known = target ? people.of(target.user)?.bot : commandOf(word, bots.all) || unlisted.has(word);
    return known ? undefined : word;
  }

  /** Asks about a room key while cancelling can still keep the draft. Resolves to whether to go on. */
  async function reviewKey(): Promise<boolean> {
    const [asking, draft, to] = [chat, chat.draft, target];
    const reviewed = await page.keyConsent.review(draft);
    if (reviewed === undefined || chat !== asking || chat.draft !== draft || target !== to) return false;
    chat.draft = reviewed;
    return field?.isConnected;
  }

  /** Sends the draft. An unknown command may be a mistyped private message, so it needs confirmation. */
  async function submit() {
    if (!chat.encrypted && left >= 0 && hasRoomKey(chat.draft) && !(await reviewKey())) return;
    if (unknownCommand() === undefined || left < 0) return send();
    const [asking, draft, to] = [chat, chat.draft, target];
    const unchanged = () => chat === asking && chat.draft === draft && target === to && field?.isConnected;
    if (!to) await bots.load(chat);
    if (!unchanged()) return;
    const word = unknownCommand();
    if (word === undefined) return send();
    const words = language.t.confirm.unknownCommand;
    const isWhisper = parseWhisper(draft, []).kind !== "none";
    const title = (isWhisper ? words.unavailable : words.title)(word);
    const text = to ? words.textTo(to.name) : words.text + (room ? words.whisperHint : "");
    if (!(await confirm({ title, text, yes: words.yes })) || !unchanged()) return;
    if (!to && !chat.kept && others.some(({ user }) => people.of(user)?.bot)) unlisted.add(word);
    send();
  }

  function send() {
    const draft = chat.draft.trim();
    const { editing } = chat;
    if ((empty && !editing?.files) || left < 0) return;
    if (editing) {
      void page.attempt(chat.edit(editing, draft));
      chat.editing = null;
    } else if (room && target) room.send(draft, target, tray?.take());
    else if (room && command.kind === "whisper") {
      if (command.text.trim() === "" && !tray?.ready.length) return void (complaint = t.nothingToSay);
      room.send(command.text.trim(), command.to, tray?.take());
    } else if (command.kind === "naming") {
      return void (complaint = others.length === 0 ? t.nobodyElse : t.nobodyNamed(command.typed.trim()));
    } else if (waiting) {
      return void (complaint = language.t.moderation.slowMode.wait);
    } else {
      const botCommand = commandOf(draft, bots.all);
      if (botCommand?.away && complaint === "") {
        bots.invalidate(); // the bot may be back on retry
        return void (complaint = language.t.bots.isAway(botCommand.bot.name));
      }
      chat.sendMessage(draft, tray?.take());
    }
    chat.draft = complaint = "";
  }

  /** Cancels the pending edit, reply or private recipient. Returns whether there was one. */
  function cancel(): boolean {
    if (chat.editing) chat.draft = "";
    else if (!chat.replying && !target) return false;
    chat.editing = chat.replying = null;
    if (room) room.target = null;
    return true;
  }

  function onkeydown(event: KeyboardEvent) {
    // Enter commits an IME composition. Safari ends the composition before the keydown, which then has keyCode 229.
    if (event.isComposing || event.keyCode === 229) return;
    if (candidates.length > 0 && navigate(event)) return;
    if (event.key === "Enter" && !event.shiftKey) {
      event.preventDefault();
      void submit();
    } else if (event.key === "Escape") {
      if (!cancel()) field.blur();
      event.stopPropagation();
    } else if (event.key === "Backspace" && chat.draft === "") {
      cancel();
    } else if (event.key === "ArrowUp" && chat.draft === "" && chat.kept && !target) {
      const last = chat.entries.findLast(
        (entry) => entry.own && entry.seq && !entry.deleted && entry.kind === "message",
      );
      if (!last) return;
      event.preventDefault();
      chat.startEdit(last);
    }
  }

  function navigate(event: KeyboardEvent): boolean {
    switch (event.key) {
      case "ArrowDown":
        highlighted = (highlighted + 1) % candidates.length;
        break;
      case "ArrowUp":
        highlighted = (highlighted - 1 + candidates.length) % candidates.length;
        break;
      case "Escape":
        dismissed = true;
        event.stopPropagation();
        break;
      case "Enter":
      case "Tab":
        choose(candidates[highlighted]!);
        break;
      default:
        return false;
    }
    event.preventDefault();
    return true;
  }
</script>

<form
  onsubmit={(event) => {
    event.preventDefault();
    field.focus();
    void submit();
  }}
>
  {#if candidates.length > 0}
    <Suggestions
      id={listId}
      {candidates}
      {highlighted}
      label={slashMenu.length > 0 ? language.t.bots.suggestions : mention ? t.mentionSuggestions : t.suggestions}
      onchoose={choose}
    />
  {/if}
  {#if complaint}<p class="complaint" role="alert">{complaint}</p>{/if}
  <ComposerStatus {chat} isPrivate={recipient !== null} />
  <div class="box" class:whispering={target} class:recording={tray && recording}>
    {#if target}
      <ComposerChip
        icon="whisper"
        text={t.whisperTo(target.name)}
        stop={t.stopWhisper}
        testid="whisper"
        to={target.name}
        private
        onstop={() => {
          cancel();
          field.focus();
        }}
      />
    {:else if chat.editing}
      <ComposerChip
        icon="pencil"
        text={t.editing}
        stop={t.stopEditing}
        testid="edit"
        onstop={() => {
          cancel();
          field.focus();
        }}
      />
    {:else if chat.replying}
      <ComposerChip
        icon="reply"
        text={t.answering(chat.replying.name)}
        stop={t.stopAnswering}
        testid="answer"
        onstop={() => {
          cancel();
          field.focus();
        }}
      />
    {/if}
    {#if tray && tray.items.length > 0}<TrayList {tray} most={chat.fileApi.most ?? 0} />{/if}
    {#if tray}<AttachButton {chat} {tray} onadded={() => field.focus()} />{/if}
    <textarea
      rows="1"
      data-testid="chat-input"
      bind:this={field}
      bind:value={chat.draft}
      {oninput}
      {onkeydown}
      onkeyup={trackCaret}
      onclick={trackCaret}
      placeholder={target ? t.whisperPlaceholder(target.name) : placeholder}
      aria-label={target ? t.whisperTo(target.name) : placeholder}
      aria-autocomplete="list"
      aria-controls={candidates.length > 0 ? listId : undefined}
      aria-activedescendant={candidates.length > 0 ? `${listId}-${highlighted}` : undefined}
      aria-invalid={left < 0}
      enterkeyhint="send"
      autocomplete="off"
      dir="auto"></textarea>
    <button
      class="emoji"
      type="button"
      data-testid="chat-emoji"
      aria-label={language.t.emoji.title}
      title={language.t.emoji.title}
      aria-haspopup="dialog"
      onclick={(event) => (emoji = event.currentTarget)}
    >
      <Icon name="smile" size={22} />
    </button>
    {#if tray && Recorder.supported && ((empty && !waiting) || recording || tray.recorded)}
      <VoiceRecorder
        {chat}
        {tray}
        onsend={(upload) => (room && recipient ? room.send("", recipient, [upload]) : chat.sendMessage("", [upload]))}
        bind:busy={recording}
        onsent={() => void tick().then(() => field.focus())}
      />
    {:else}
      <button
        class="send"
        type="submit"
        data-testid="chat-send"
        aria-label={t.send}
        title={t.send}
        disabled={(empty && !chat.editing?.files) || left < 0 || waiting}
      >
        <Icon name="send" size={20} />
      </button>
    {/if}
  </div>
  {#if left < Math.min(200, chat.limit / 10)}<p class="left" class:over={left < 0} role="status">
      {t.charactersLeft(left)}
    </p>{/if}
</form>

{#if emoji}
  <EmojiPicker
    anchor={emoji}
    onpick={(picked) => replace(field.selectionStart, field.selectionEnd, picked)}
    onclose={() => (emoji = null)}
  />
{/if}

<style>
  form {
    position: relative;
    padding: 22px max(14px, (100cqw - 830px) / 2) 16px;
  }
  .box {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr) auto auto;
    align-items: end;
    border: 1px solid var(--line-strong);
    border-radius: 24px;
    background: var(--raised);
    transition:
      border-color 0.15s,
      background-color 0.15s;
  }
  .box:focus-within {
    outline: 3px solid var(--ember);
    outline-offset: -1px;
    border-color: transparent;
  }
  .whispering {
    background: var(--dusk-wash);
    border: 1.5px dashed var(--dusk);
  }
  .whispering:focus-within {
    outline-color: var(--dusk);
  }
  /* The voice recorder replaces the text field. */
  .recording > :is(textarea, .emoji, :global(.attach)) {
    display: none;
  }
  textarea {
    grid-column: 2;
    min-height: 46px;
    max-height: 9.5em;
    padding: 11px 4px 10px 18px;
    border: 0;
    outline: 0;
    resize: none;
    background: none;
    line-height: 1.45;
  }
  textarea::placeholder {
    color: var(--ink-soft);
    opacity: 1;
  }
  .emoji,
  .send {
    display: grid;
    place-items: center;
    width: 38px;
    height: 38px;
    margin: 4px;
    border-radius: 999px;
  }
  .emoji {
    grid-column: 3;
    margin-right: -2px;
    color: var(--ink-soft);
  }
  .emoji:hover {
    color: var(--ember);
  }
  .send {
    grid-column: 4;
    background: var(--ember);
    color: var(--ember-ink);
    transition:
      opacity 0.15s,
      background-color 0.15s;
  }
  .whispering .send {
    background: var(--dusk);
    color: var(--dusk-wash);
  }
  .send:disabled {
    background: none;
    color: var(--ink-soft);
  }
  .complaint,
  .left {
    padding: 4px 12px;
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
  .complaint,
  .over {
    color: var(--alarm);
    font-weight: 600;
  }
  .left {
    padding-bottom: 0;
    text-align: right;
    font-variant-numeric: tabular-nums;
  }
</style>
