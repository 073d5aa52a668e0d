<script lang="ts">
  import type { InboxEntry } from "@hubbub/client";
  import { untrack } from "svelte";
  import { previewOf } from "../../chat/preview";
  import { useConnection, useHome, usePage, usePeople } from "../../state/context";
  import { describeFiles } from "../../text/files";
  import Avatar from "../../ui/Avatar.svelte";
  import Icon from "../../ui/Icon.svelte";
  import PersonName from "../../ui/PersonName.svelte";
  import { Inbox } from "./inbox.svelte";

  let { onclose }: { onclose: () => void } = $props();
  const { language } = usePage();
  const people = usePeople();
  const home = useHome();
  const inbox = new Inbox(useConnection());
  const t = $derived(language.t.inbox);
  const byId = $derived(new Map(home.conversations.map((conversation) => [conversation.id, conversation])));
  const entries = $derived(inbox.entries.filter(({ post }) => byId.has(post.conversation)));
  const anyUnread = $derived(home.conversations.some(({ unread }) => unread > 0));

  // The counts change with every new, read, edited or deleted mention.
  const counts = $derived(
    home.conversations
      .filter(({ mentions }) => mentions > 0)
      .map(({ id, mentions }) => `${id} ${mentions}`)
      .sort()
      .join(),
  );
  $effect(() => {
    void counts;
    untrack(() => void inbox.load());
  });

  function open({ post }: InboxEntry) {
    home.showConversation(post.conversation, post.seq);
    void home.reads.markRead(post.conversation, post.seq);
    onclose();
  }
  async function toggle({ post: { conversation, seq }, unread }: InboxEntry) {
    await (unread ? home.reads.markRead(conversation, seq) : home.reads.markUnread(conversation, seq));
    await inbox.load();
  }
  async function readAll() {
    if (!anyUnread) return;
    await home.reads.markAllRead();
    await inbox.load();
  }
</script>

<header>
  <h2>{t.title}</h2>
  <!-- Not `disabled`, which would drop the focus. -->
  <button type="button" class="button" data-testid="inbox-read-all" aria-disabled={!anyUnread} onclick={readAll}>
    <Icon name="mark-read" size={18} />
    {t.markAllRead}
  </button>
</header>
{#if entries.length > 0}
  <ul>
    {#each entries as entry (`${entry.post.conversation}-${entry.post.seq}`)}
      {@const { post, unread } = entry}
      {@const conversation = byId.get(post.conversation)!}
      {@const action = unread ? t.markReadUpTo : t.markUnreadFrom}
      <li data-testid="inbox-entry" data-unread={unread}>
        <button type="button" class="line-button" data-testid="inbox-open" onclick={() => open(entry)}>
          <Avatar person={post.from} size="32px" />
          <span class="lines">
            {#if unread}<span class="unseen">{t.unread}, </span>{/if}
            <strong><PersonName person={post.from} /></strong>
            <small class="cut">
              {conversation.kind === "direct" ? t.direct : home.nameOf(conversation)} ·
              {language.when.short(post.time, Date.now())}
            </small>
            <span class="text" dir="auto">
              {previewOf(post, people) || describeFiles(post.files ?? [], language.t.files)}
            </span>
          </span>
        </button>
        <button
          type="button"
          class="icon-button"
          data-testid="inbox-toggle"
          title={action}
          aria-label={action}
          onclick={() => toggle(entry)}
        >
          <Icon name={unread ? "mark-read" : "mark-unread"} size={19} />
        </button>
      </li>
    {/each}
  </ul>
{:else}
  <div class="empty" role="status" data-testid="inbox-empty" data-status={inbox.status}>
    {#if inbox.status === "failed"}
      <p>{t.failed}</p>
      <button type="button" class="button" onclick={() => inbox.load()}>{language.t.app.retry}</button>
    {:else if inbox.status === "loaded"}
      <Icon name="at" size={32} />
      <p><strong>{t.empty}</strong></p>
      <p>{t.emptyHint}</p>
    {/if}
  </div>
{/if}

<style>
  header {
    display: flex;
    flex-wrap: wrap;
    gap: 8px;
    align-items: center;
    justify-content: space-between;
    padding: 0 0 10px 8px;
  }
  h2 {
    font-size: 1.0625rem;
  }
  header .button {
    min-height: 36px;
    padding: 0 12px;
    font-size: 0.875rem;
  }
  [aria-disabled="true"] {
    color: var(--ink-soft);
    cursor: default;
  }
  ul {
    max-height: 65dvh;
    overflow: hidden auto;
  }
  li {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    align-items: start;
    border-inline-start: 3px solid transparent;
  }
  li[data-unread="true"] {
    border-color: var(--ember);
  }
  li .line-button {
    align-items: start;
    padding: 8px;
    outline-offset: -3px;
  }
  li .icon-button {
    margin-top: 4px;
    outline-offset: -3px;
  }
  .lines {
    position: relative;
    display: grid;
    flex: 1;
    grid-template-columns: minmax(0, 1fr);
    min-width: 0;
  }
  small,
  li[data-unread="false"] .text {
    color: var(--ink-soft);
  }
  .text {
    display: -webkit-box;
    overflow: hidden;
    font-weight: 400;
    overflow-wrap: anywhere;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 3;
    line-clamp: 3;
  }
  .empty {
    display: grid;
    gap: 6px;
    place-content: center;
    justify-items: center;
    min-height: 160px;
    padding: 0 16px;
    color: var(--ink-soft);
    text-align: center;
  }
</style>
