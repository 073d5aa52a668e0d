<script lang="ts">
  import type { HubbubError } from "@hubbub/client";
  import Confirm from "../dialogs/Confirm.svelte";
  import { cleanupWords } from "../i18n/cleanup-words";
  import { openPerson, openReport } from "../state/app/global-dialogs.svelte";
  import { useConnection, useHome, usePage, usePeople } from "../state/context";
  import type { Chat } from "../state/room/chat.svelte";
  import { describeFiles } from "../text/files";
  import { plain } from "../text/plain";
  import type { Entry } from "../text/timeline";
  import { pathOfMessage } from "../text/view";
  import { shareableLink } from "../text/shareable-link";
  import type { MenuAnchor } from "../ui/context-menu";
  import ContextMenu from "../ui/ContextMenu.svelte";
  import { copy } from "../ui/copy";
  import Icon from "../ui/Icon.svelte";
  import MenuItem from "../ui/MenuItem.svelte";
  import PersonName from "../ui/PersonName.svelte";
  import ReactionsDialog from "./ReactionsDialog.svelte";
  import { startEdit, startReply } from "./composer-modes";
  import { previewOf } from "./preview";

  interface Props {
    entry: Entry;
    chat: Chat;
    self: string;
    /** Whether the user may delete others' messages. */
    mayDelete: boolean;
    at: MenuAnchor;
    onemoji: () => void;
    onclose: () => void;
  }
  let { entry, chat, self, mayDelete, at, onemoji, onclose }: Props = $props();
  const page = usePage();
  const home = useHome();
  const people = usePeople();
  const connection = useConnection();
  const mayWrite = $derived(connection.may("write"));
  const author = $derived(people.authorOf(entry));
  const mayRemove = $derived(entry.own || mayDelete);
  const t = $derived(page.language.t.chat);
  const excerpt = $derived(previewOf(entry, people) || describeFiles(entry.files ?? [], page.language.t.files));
  const label = $derived(t.saidBy(people.label(author), excerpt.slice(0, 80)));
  const quick = ["👍️", "❤️", "😂", "🎉", "😮", "🙏"];
  let asking = $state<"delete" | "preview" | "reactions" | null>(null);
  const deletion = $derived.by(() => {
    const { deleteMessage: message, deleteRecording } = page.language.t.confirm;
    if (entry.files?.some((file) => file.recording)) return deleteRecording;
    return { title: message.title, text: entry.files?.length ? message.textWithFiles : message.text, yes: message.yes };
  });

  function react(emoji: string) {
    const own = entry.reactions?.some((reaction) => reaction.emoji === emoji && reaction.users.includes(self));
    void page.attempt(chat.kept!.react(entry.seq!, emoji, own));
    onclose();
  }
  function togglePin() {
    const request = chat.kept!.pin(entry.seq!, !entry.pinned);
    void page.attempt(
      request.catch((error: HubbubError) => {
        if (error.reason !== "conflict") throw error;
        page.toasts.show(page.language.t.organize.tooManyPins);
      }),
    );
  }

  function markUnread() {
    void home.reads.markUnread(chat.kept!.id, entry.seq);
  }
  function showAuthor() {
    openPerson(author, at.element);
  }
  function report() {
    openReport(author, { seq: entry.seq!, ...(chat.kept && { conversation: chat.kept.id }) }, plain(entry.text));
  }

  function translate() {
    void chat.translations.show(entry, page.language.locale);
  }
  async function copyText() {
    page.toasts.show((await copy(entry.text)) ? page.language.t.chat.copied : page.language.t.room.failed);
  }
  async function copyLink() {
    const { id, room } = chat.conversation!;
    const path = pathOfMessage(room === undefined ? { kind: "conversation", id } : { kind: "room", room }, entry.seq!);
    page.toasts.show(
      (await copy(shareableLink(location.origin + path, connection.home)))
        ? page.language.t.home.linkCopied
        : page.language.t.room.failed,
    );
  }
</script>

{#if asking === "delete"}
  <Confirm {...deletion} onyes={() => page.attempt(chat.kept!.delete(entry.seq!))} {onclose} />
{:else if asking === "preview"}
  <Confirm
    {...page.language.t.confirm.removePreview}
    onyes={() => page.attempt(chat.kept!.removePreview(entry.seq!))}
    {onclose}
  />
{:else if asking === "reactions"}
  <ReactionsDialog {chat} seq={entry.seq!} mayRemove={mayDelete && mayWrite} {onclose} />
{:else}
  <ContextMenu {at} {label} testid="message-menu" {onclose}>
    {#snippet heading()}
      <blockquote data-testid="menu-message">
        <strong class="cut"><PersonName person={author} /></strong>
        <p dir="auto">{excerpt}</p>
      </blockquote>
    {/snippet}
    {#if chat.kept && mayWrite}
      <div class="quick" role="group" aria-label={t.react}>
        {#each quick as emoji (emoji)}
          <button
            type="button"
            role="menuitem"
            data-testid="quick-reaction"
            aria-label="{t.react}: {emoji}"
            onclick={() => react(emoji)}
          >
            {emoji}
          </button>
        {/each}
        <button
          type="button"
          role="menuitem"
          data-testid="message-emoji"
          title={t.otherEmoji}
          aria-label={t.otherEmoji}
          onclick={onemoji}
        >
          <Icon name="smile" size={21} />
        </button>
      </div>
      <MenuItem icon="reply" testid="message-answer" onclick={() => startReply(page, chat, entry)}>{t.reply}</MenuItem>
    {/if}
    {#if entry.reactions?.length}
      <MenuItem icon="smile" testid="message-reactions" stay onclick={() => (asking = "reactions")}>
        {cleanupWords(page.language.locale).reactions.view}
      </MenuItem>
    {/if}
    {#if entry.text !== ""}
      <MenuItem icon="copy" testid="message-copy" onclick={copyText}>{t.copy}</MenuItem>
    {/if}
    {#if home.open && chat.conversation}
      <MenuItem icon="mark-unread" testid="message-unread" onclick={markUnread}>
        {page.language.t.inbox.markUnread}
      </MenuItem>
      <MenuItem icon="link" testid="message-link" onclick={copyLink}>{t.copyLink}</MenuItem>
    {/if}
    {#if chat.translations.offers(entry, page.language.locale)}
      <MenuItem icon="language" testid="message-translate" onclick={translate}>
        {page.language.t.reading.translate}
      </MenuItem>
    {/if}
    {#if mayWrite && ((mayDelete && chat.kept) || (chat.conversation && chat.conversation.kind !== "room"))}
      <MenuItem icon="pin" testid="message-pin" onclick={togglePin}>
        {entry.pinned ? page.language.t.organize.unpin : page.language.t.organize.pin}
      </MenuItem>
    {/if}
    {#if entry.own && mayWrite}
      <MenuItem icon="pencil" testid="message-edit" onclick={() => startEdit(page, chat, entry)}>{t.edit}</MenuItem>
    {/if}
    {#if entry.link && mayRemove}
      <MenuItem icon="close" testid="remove-preview" stay onclick={() => (asking = "preview")}>
        {page.language.t.reading.removePreview}
      </MenuItem>
    {/if}
    <!-- In the joined room's chat, a click on the author's name begins a whisper. -->
    {#if home.inVoiceRoom && !entry.own}
      <MenuItem icon="people" testid="message-profile" onclick={showAuthor}>
        {page.language.t.moderation.viewProfile}
      </MenuItem>
    {/if}
    {#if chat.mayReport(entry)}
      <MenuItem icon="flag" testid="message-report" onclick={report}>
        {page.language.t.moderation.report.message}
      </MenuItem>
    {/if}
    {#if chat.kept && mayRemove}
      <MenuItem icon="bin" colour="alarm" testid="message-delete" stay onclick={() => (asking = "delete")}>
        {t.delete}
      </MenuItem>
    {/if}
  </ContextMenu>
{/if}

<style>
  blockquote {
    margin: 0 0 8px;
    padding: 10px 14px;
    border-radius: var(--radius);
    background: var(--paper);
    line-height: 1.35;
  }
  strong {
    display: block;
  }
  p {
    display: -webkit-box;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 3;
    line-clamp: 3;
    overflow: hidden;
    overflow-wrap: anywhere;
    color: var(--ink-soft);
  }
  .quick {
    display: flex;
    justify-content: space-between;
    margin-bottom: 4px;
  }
  .quick button {
    display: grid;
    place-items: center;
    width: 38px;
    height: 38px;
    border-radius: 999px;
    font-size: 1.375rem;
    color: var(--ink-soft);
  }
  .quick button:hover {
    background: var(--ember-wash);
  }
</style>
