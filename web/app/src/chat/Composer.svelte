<script lang="ts">
  import { tick, untrack } from "svelte";
  import { useConfirm } from "../state/use-confirm";
  import { useEmoji } from "../emoji/use-emoji";
  import AttachButton from "../files/AttachButton.svelte";
  import { Recorder } from "../files/recorder.svelte";
  import TrayList from "../files/TrayList.svelte";
  import VoiceRecorder from "../files/VoiceRecorder.svelte";
  import { useConnection, useHome, usePage, usePeople } from "../state/context";
  import { maxDraftLength } from "../state/app/drafts";
  import { openComposer } from "../state/room/open-composer.svelte";
  import type { Chat } from "../state/room/chat.svelte";
  import type { RoomChat } from "../state/room/room-chat.svelte";
  import { BotCommands } from "../state/room/bot-commands.svelte";
  import { parseWhisper, type Recipient } from "../text/whisper-command";
  import Icon from "../ui/Icon.svelte";
  import { touchKeyboard } from "../ui/touch-keyboard";
  import EmojiPicker from "./EmojiPicker.svelte";
  import Suggestions from "./Suggestions.svelte";
  import { Completion, type Composing } from "./completion.svelte";
  import { keepFilesPrivate } from "./private-files.svelte";
  import { Submission } from "./submission.svelte";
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
  const people = usePeople();
  const catalog = useEmoji();
  const { language } = page;
  const t = $derived(language.t.chat);
  const listId = $props.id();
  const touch = touchKeyboard();

  let field: HTMLTextAreaElement;
  let recording = $state(false);
  let emoji = $state<HTMLElement | null>(null);

  const target = $derived(room?.target ?? null);
  /** The recipient that the field shows. An edit is for all readers of its message, also during a whisper. */
  const addressee = $derived(chat.editing ? null : target);
  const usernameOf = (user: string) => people.of(user)?.login;
  const command = $derived(
    !room || chat.editing ? ({ kind: "none" } as const) : parseWhisper(chat.draft, others, usernameOf),
  );
  const bots = new BotCommands();
  const composing: Composing = {
    get chat() {
      return chat;
    },
    get room() {
      return room;
    },
    get others() {
      return others;
    },
    get target() {
      return target;
    },
    get command() {
      return command;
    },
    get mounted() {
      return field?.isConnected;
    },
    nameOf: (person) => people.nameOf(person),
    bots,
    replace,
  };
  const completion = new Completion(composing, language, catalog, useHome());
  const submission = new Submission(composing, {
    page,
    connection: useConnection(),
    people,
    emoji: catalog,
    confirm: useConfirm(),
  });
  const { candidates, highlighted } = $derived(completion);
  const { recipient, tray, empty, waiting, left, complaint } = $derived(submission);
  keepFilesPrivate(
    () => ({ recipient, tray, recording, source: recipient === room?.restoredTarget ? null : chat.trayFor() }),
    (kept) => page.toasts.show(language.t.files.keptPrivate(people.label(kept))),
  );

  // The names load once the user writes, to be there by the time of the first colon.
  const writing = $derived(chat.draft !== "");
  $effect(() => {
    if (writing) catalog.load();
  });

  // Look up mention candidates who have not posted here.
  $effect(() => {
    const typed = completion.mention?.typed.trim();
    if (!typed) return;
    const timer = setTimeout(() => void chat.lookUp(typed), 200);
    return () => clearTimeout(timer);
  });

  $effect(() => {
    if (!waiting && complaint === language.t.moderation.slowMode.wait) submission.complaint = "";
  });

  $effect(() => openComposer.add(chat));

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
    submission.complaint = "";
    completion.reset();
    trackCaret();
    if (chat.draft.startsWith("/")) void bots.load(chat);
    if (!target && !chat.editing && !chat.draft.startsWith("/")) chat.kept?.type();
    if (event instanceof InputEvent && event.isComposing) return;
    // A complete name followed by a space turns the command into a recipient chip.
    if (command.kind === "whisper" && command.text === "" && /\s$/u.test(chat.draft)) completion.choose(command.to);
  }

  function trackCaret() {
    completion.caret = field.selectionStart;
  }

  function replace(from: number, to: number, by: string) {
    chat.draft = chat.draft.slice(0, from) + by + chat.draft.slice(to);
    const caret = (completion.caret = from + by.length);
    void tick().then(() => {
      field.focus();
      field.setSelectionRange(caret, caret);
    });
  }

  function insertEmoji(picked: string) {
    const { selectionStart: from, selectionEnd: to } = field;
    // A shortcode does not count inside a word.
    const gap = /[\w:]/u.test(chat.draft[from - 1] ?? "") ? " " : "";
    replace(from, to, picked.startsWith(":") ? `${gap}${picked} ` : picked);
  }

  /** Cancels the pending edit, reply or private recipient. Returns whether there was one. */
  function cancel(): boolean {
    if (chat.editing) chat.draft = "";
    else if (target) room?.endPrivate();
    else if (!chat.replying) return false;
    chat.editing = chat.replying = null;
    return true;
  }

  function onkeydown(event: KeyboardEvent) {
    // Enter commits an IME composition. Safari ends the composition before the keydown, which then has keyCode 229.
    if (event.isComposing || event.keyCode === 229) return;
    if (completion.handleKey(event)) return;
    // A touch keyboard has no Shift+Enter, so its Return starts a line.
    if (event.key === "Enter" && !event.shiftKey && (!touch.current || event.ctrlKey || event.metaKey)) {
      event.preventDefault();
      void submission.submit();
    } else if (event.key === "Escape") {
      if (!event.repeat && !cancel()) field.blur();
      event.stopPropagation();
    } else if (event.key === "Backspace" && chat.draft === "" && !target && !event.repeat) {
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
</script>

<!-- Such a draft is not stored. -->
<svelte:window onbeforeunload={(event) => chat.draft.length > maxDraftLength && event.preventDefault()} />

<form
  onsubmit={(event) => {
    event.preventDefault();
    field.focus();
    void submission.submit();
  }}
>
  {#if candidates.length > 0}
    <Suggestions
      id={listId}
      {candidates}
      {highlighted}
      label={completion.label}
      onchoose={(chosen) => completion.choose(chosen)}
    />
  {/if}
  {#if complaint}<p class="complaint" role="alert">{complaint}</p>{/if}
  <ComposerStatus {chat} isPrivate={recipient !== null} />
  <div class="box" class:whispering={addressee} class:recording={tray && recording}>
    {#if addressee}
      <ComposerChip
        icon="whisper"
        text={t.whisperTo(people.label(addressee))}
        stop={t.stopWhisper}
        testid="whisper"
        to={addressee.name}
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
        text={t.answering(people.label(people.authorOf(chat.replying)))}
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
      data-private={target ? "" : undefined}
      bind:this={field}
      bind:value={chat.draft}
      {oninput}
      {onkeydown}
      onkeyup={trackCaret}
      onclick={trackCaret}
      placeholder={addressee ? t.whisperPlaceholder(people.label(addressee)) : placeholder}
      aria-label={addressee ? t.whisperTo(people.label(addressee)) : placeholder}
      aria-autocomplete="list"
      aria-controls={candidates.length > 0 ? listId : undefined}
      aria-activedescendant={candidates.length > 0 ? `${listId}-${highlighted}` : undefined}
      aria-invalid={left < 0}
      enterkeyhint={touch.current ? "enter" : "send"}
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
      {#key tray}
        <VoiceRecorder
          {chat}
          {tray}
          onsend={(upload) => (room && recipient ? room.send("", recipient, [upload]) : chat.sendMessage("", [upload]))}
          bind:busy={recording}
          onsent={() => void tick().then(() => field.focus())}
        />
      {/key}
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
  <EmojiPicker anchor={emoji} encrypted={chat.encrypted} onpick={insertEmoji} onclose={() => (emoji = null)} />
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
    overflow: hidden;
    white-space: nowrap;
    text-overflow: ellipsis;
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
