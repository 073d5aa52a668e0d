<script lang="ts">
  import { untrack } from "svelte";
  import { usePage, usePeople } from "../state/context";
  import type { Chat } from "../state/room/chat.svelte";
  import { describeFiles } from "../text/files";
  import Icon from "../ui/Icon.svelte";
  import Popover from "../ui/Popover.svelte";
  import PersonName from "../ui/PersonName.svelte";
  import { previewOf } from "./preview";

  /** Lists a stored conversation's pinned messages. It appears once there are any. */
  let { chat }: { chat: Chat } = $props();
  const { language } = usePage();
  const people = usePeople();
  const t = $derived(language.t);
  let anchor = $state<HTMLElement | null>(null);

  // Pins among the loaded messages arrive as changes to them. Others are noticed when the list opens.
  const loadedPins = $derived(
    chat.entries
      .filter(({ pinned }) => pinned)
      .map(({ seq, edited }) => `${seq} ${edited}`)
      .join(),
  );
  $effect(() => {
    void [loadedPins, anchor, chat.kept];
    untrack(() => void chat.loadPins());
  });

  function jump(seq: number) {
    anchor = null;
    void chat.find(seq);
  }
</script>

{#if chat.pins.length > 0 || anchor}
  <button
    type="button"
    class="icon-button"
    data-testid="pins"
    title={t.organize.pins}
    aria-label={t.organize.pins}
    aria-haspopup="dialog"
    aria-expanded={anchor !== null}
    onclick={(event) => (anchor = event.currentTarget)}
  >
    <Icon name="pin" />
  </button>
{/if}
{#if anchor}
  <Popover {anchor} label={t.organize.pins} testid="pins-popover" onclose={() => (anchor = null)}>
    <h2>{t.organize.pins}</h2>
    <ul>
      {#each chat.pins as post (post.seq)}
        <li>
          <button type="button" class="line-button" data-testid="pinned-message" onclick={() => jump(post.seq)}>
            <small class="cut">
              <strong><PersonName person={post.from} /></strong>
              {language.when.short(post.time, Date.now())}
            </small>
            <span dir="auto">{previewOf(post, people) || describeFiles(post.files ?? [], t.files)}</span>
          </button>
        </li>
      {:else}
        <li class="line-button">{t.organize.noPins}</li>
      {/each}
    </ul>
  </Popover>
{/if}

<style>
  h2 {
    padding: 6px 10px;
    font-size: 1.0625rem;
  }
  ul {
    max-height: 60dvh;
    overflow: hidden auto;
  }
  .line-button {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 0;
    padding-block: 8px;
    outline-offset: -3px;
  }
  small {
    color: var(--ink-soft);
  }
  span {
    max-height: 4.5em;
    overflow: hidden;
    overflow-wrap: anywhere;
  }
</style>
