<script lang="ts">
  import AttachmentSummary from "../files/AttachmentSummary.svelte";
  import { usePage, usePeople } from "../state/context";
  import type { Chat } from "../state/room/chat.svelte";
  import Icon from "../ui/Icon.svelte";
  import PersonName from "../ui/PersonName.svelte";
  import { previewOf } from "./preview";

  /** A one-line quote of the replied-to message. Clicking it jumps there. */
  let { seq, chat }: { seq: number; chat: Chat } = $props();
  const { language } = usePage();
  const people = usePeople();
  const t = $derived(language.t.chat);
  const entry = $derived(chat.messageAt(seq));
  /** A purge leaves no placeholder, only a gap among the loaded messages. */
  const purged = $derived((chat.entries[0]?.seq ?? seq) < seq);
</script>

<button type="button" tabindex="-1" data-testid="answered" title={t.toAnswered} onclick={() => chat.find(seq)}>
  <Icon name="reply" size={14} />
  {#if !entry}<span>{purged ? t.deleted : t.earlier}</span>
  {:else if entry.blocked}<span>{language.t.safety.blockedMessage}</span>
  {:else}<strong class="cut"><PersonName person={people.authorOf(entry)} /></strong>
    <span>
      {#if entry.files?.length && !entry.deleted}<AttachmentSummary
          files={entry.files}
          text={entry.text}
          urlOf={(file, as) => chat.files.url(file, as)}
        />{/if}{entry.deleted ? t.deleted : entry.call ? language.t.call[entry.call.media] : previewOf(entry, people)}
    </span>{/if}
</button>

<style>
  button {
    display: flex;
    align-items: center;
    gap: 6px;
    max-width: 100%;
    min-height: 24px;
    font-size: 0.8125rem;
    color: var(--ink-soft);
  }
  button:hover span {
    color: var(--ink);
  }
  strong {
    flex: none;
    max-width: 12em;
  }
  span {
    min-width: 0;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
</style>
