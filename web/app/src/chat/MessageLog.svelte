<script lang="ts">
  import type { Snippet } from "svelte";
  import { tick, untrack } from "svelte";
  import { hasAttention } from "../state/app/attention";
  import { retentionNotice } from "../i18n/data-words";
  import { useConnection, usePage } from "../state/context";
  import { isChatCovered } from "../state/app/global-dialogs.svelte";
  import type { Chat } from "../state/room/chat.svelte";
  import type { RoomChat } from "../state/room/room-chat.svelte";
  import type { Entry } from "../text/timeline";
  import type { MenuAnchor } from "../ui/context-menu";
  import Icon from "../ui/Icon.svelte";
  import CallMessage from "./CallMessage.svelte";
  import DayPicker from "./DayPicker.svelte";
  import EmojiPicker from "./EmojiPicker.svelte";
  import MessageMenu from "./MessageMenu.svelte";
  import MessageGroup from "./MessageGroup.svelte";
  import SystemMessage from "./SystemMessage.svelte";
  import { ScrollAnchor } from "./scroll-anchor";

  interface Props {
    chat: Chat;
    room?: RoomChat | undefined;
    /** Whether the user may delete others' messages. */
    mayDelete?: boolean;
    /** The empty state. */
    empty: Snippet;
  }
  let { chat, room, mayDelete = false, empty }: Props = $props();
  const page = usePage();
  const { language } = page;
  const t = $derived(language.t.chat);
  const connection = useConnection();
  const retention = $derived(chat.kept ? retentionNotice(connection.home?.retentionDays, language.locale) : "");

  const bottomThreshold = 48;
  /** Load more when within this many viewport heights of either end. */
  const preloadScreens = 1.5;
  let log: HTMLElement;
  let texts: HTMLElement;
  let place: ScrollAnchor | undefined;
  /** Whether the list is pinned to the newest message. */
  let atBottom = $state(true);
  const visible = $derived(hasAttention() && !isChatCovered());
  let now = $state(Date.now());
  let marked = $state(0);
  let fading: ReturnType<typeof setTimeout> | undefined;
  let tools = $state.raw<{ entry: Entry; at: MenuAnchor; what: "menu" | "emoji" } | null>(null);
  /** The message whose toolbar has focus; the last one by default. */
  let chosen = $state("");
  /** The last own message that triggered a scroll to the bottom. */
  let lastSentKey = "";
  const last = $derived(chat.entries.findLast((entry) => chat.hasMenu(entry))?.key ?? "");

  $effect(() => {
    const timer = setInterval(() => (now = Date.now()), 30_000);
    return () => clearInterval(timer);
  });

  // Messages can grow later, and the list resizes with the window, virtual keyboard and composer. ResizeObserver fires
  // before paint.
  $effect(() => {
    place = new ScrollAnchor(log);
    const observer = new ResizeObserver(keepPosition);
    observer.observe(log);
    observer.observe(texts);
    return () => observer.disconnect();
  });

  // Start at the first unread message.
  $effect(() => {
    if (!chat.loaded) return;
    untrack(() => {
      const line = log.querySelector('[data-testid="unread-line"]');
      if (!line || chat.scrollTarget) return;
      const above = line.getBoundingClientRect().top - log.getBoundingClientRect().top;
      if (above >= 0 && atBottom) return;
      atBottom = false;
      log.scrollTop += above - log.clientHeight / 4;
      onscroll(); // no event fires if the list is too short to scroll
    });
  });

  // Messages count as read while the list is at the bottom and the window has the focus.
  $effect(() => {
    const watching = atBottom && visible && chat.loaded;
    untrack(() => chat.watch(watching));
    return () => chat.watch(false);
  });

  // No scroll event fires when the window gets the focus, or when the newest page arrives after a jump to a message.
  $effect(() => {
    if (visible && chat.loaded && !chat.loading && chat.atEnd) void tick().then(() => atBottom || onscroll());
  });

  // Preserve the scroll position when messages are added or trimmed.
  $effect.pre(() => {
    void chat.blocks;
    if (!chat.atEnd) atBottom = false;
    place?.prepare();
  });
  $effect(() => {
    const last = chat.entries.at(-1);
    void chat.blocks;
    untrack(() => {
      if (!last?.own || last.delivery !== "sending" || last.key === lastSentKey) return keepPosition();
      lastSentKey = last.key;
      toBottom();
    });
  });

  $effect(() => {
    const { scrollTarget: wanted } = chat;
    if (wanted) void show(wanted.seq);
  });

  $effect(() => {
    chat.shown = true;
    return () => void (chat.shown = false);
  });

  async function show(seq: number) {
    await tick();
    if (!log) return;
    chat.scrollTarget = null; // so that a remounted list starts at the end
    const element = log.querySelector(`[data-seq="${seq}"]`);
    if (!element) {
      if (chat.failed) return;
      page.toasts.show(t.gone); // it has expired, or was purged
      return onscroll();
    }
    atBottom = false;
    element.scrollIntoView({ block: "center" });
    onscroll();
    marked = seq;
    clearTimeout(fading);
    fading = setTimeout(() => (marked = 0), 2500);
  }

  function keepPosition() {
    if (atBottom) toBottom();
    else place?.restore();
  }

  function toBottom() {
    log.scrollTop = log.scrollHeight;
    scrolled = log.scrollTop;
  }

  async function toNewest() {
    if (!chat.atEnd) await chat.toNewest();
    atBottom = true;
    await tick();
    toBottom();
  }

  function markRead() {
    chat.keptUnread = false;
    chat.markRead();
    log.focus({ preventScroll: true });
  }

  function lastInView(): HTMLElement | undefined {
    const { bottom } = log.getBoundingClientRect();
    return [...log.querySelectorAll<HTMLElement>("[data-key]")].findLast(
      (element) => element.getBoundingClientRect().bottom <= bottom,
    );
  }

  let reading: ReturnType<typeof setTimeout> | undefined;
  $effect(() => () => {
    clearTimeout(reading);
    clearTimeout(fading);
  });

  /** The last observed scrollTop. */
  let scrolled = 0;

  function onscroll() {
    if (!log) return; // unmounting
    const below = log.scrollHeight - log.scrollTop - log.clientHeight;
    // Stay pinned unless the user scrolled up, even if the content just grew.
    atBottom = chat.atEnd && (below < bottomThreshold || (atBottom && log.scrollTop >= scrolled));
    scrolled = log.scrollTop;
    place?.capture();
    if (log.scrollTop < log.clientHeight * preloadScreens && !chat.atBeginning) void chat.loadOlder();
    else if (below < log.clientHeight * preloadScreens && !chat.atEnd) void chat.loadNewer();
    if (!chat.kept || !visible) return;
    clearTimeout(reading);
    reading = setTimeout(() => {
      const seq = Number(lastInView()?.dataset["seq"]);
      if (seq > 0 && visible) chat.markRead(seq);
    }, 300);
  }

  // Arrow keys move between message toolbars.
  function onkeydown(event: KeyboardEvent) {
    if (event.key !== "ArrowUp" && event.key !== "ArrowDown") return;
    const all = [...log.querySelectorAll<HTMLElement>('[data-testid="message-more"]')];
    const at = all.indexOf(document.activeElement as HTMLElement);
    if (at < 0) return;
    event.preventDefault();
    const next = all[at + (event.key === "ArrowUp" ? -1 : 1)];
    next?.focus();
    chosen = next?.closest<HTMLElement>("[data-key]")?.dataset["key"] ?? chosen;
  }
</script>

<div class="place">
  <!-- A scrolling region must be reachable by keyboard. -->
  <!-- svelte-ignore a11y_no_noninteractive_tabindex, a11y_no_noninteractive_element_interactions -->
  <div
    class="log"
    role="log"
    tabindex="0"
    aria-label={t.title}
    aria-busy={chat.loading}
    data-testid="chat-messages"
    bind:this={log}
    {onscroll}
    {onkeydown}
  >
    <div class="texts" bind:this={texts}>
      {#if chat.entries.length > 0}
        <p class="edge">
          {chat.failed
            ? t.loadFailed
            : chat.atBeginning
              ? retention || t.beginning
              : chat.loading
                ? t.loadingOlder
                : ""}
        </p>
      {:else if !chat.loading}
        <div class="empty">{@render empty()}</div>
        {#if retention}<p class="edge">{retention}</p>{/if}
      {/if}
      {#each chat.blocks as block (block.key)}
        {#if block.kind === "day"}
          <p class="day">
            {#if chat.kept}<DayPicker
                time={block.time}
                label={language.when.day(block.time, now)}
                onpick={(time) => chat.findTime(time)}
              />
            {:else}<span>{language.when.day(block.time, now)}</span>{/if}
          </p>
        {:else if block.kind === "unread"}
          <p class="new" data-testid="unread-line"><span>{t.unread}</span></p>
        {:else if block.entries[0]!.kind === "call"}
          <CallMessage entry={block.entries[0]!} {chat} {now} />
        {:else if block.entries[0]!.kind === "system"}
          <SystemMessage entry={block.entries[0]!} {now} />
        {:else}
          <MessageGroup
            entries={block.entries}
            {chat}
            {room}
            {now}
            {marked}
            current={chosen || last}
            ontools={(entry, at, what) => (tools = { entry, at, what })}
          />
        {/if}
      {/each}
    </div>
  </div>

  {#if !atBottom}
    <div class="newest">
      <button
        type="button"
        class="button"
        data-testid="to-newest"
        title={t.toNewest}
        aria-label={chat.unread > 0 ? undefined : t.toNewest}
        onclick={toNewest}
      >
        <Icon name="down" size={20} />
        {#if chat.unread > 0}{t.unreadCount(chat.unread)}{/if}
      </button>
    </div>
  {:else if chat.keptUnread}
    <div class="newest">
      <button type="button" class="button" data-testid="chat-mark-read" onclick={markRead}>
        <Icon name="mark-read" size={20} />
        {language.t.inbox.markRead}
      </button>
    </div>
  {/if}
</div>

{#if tools?.what === "menu"}
  {@const { entry, at } = tools}
  {#key tools}
    <MessageMenu
      {entry}
      {chat}
      self={chat.self}
      {mayDelete}
      {at}
      onemoji={() => (tools = { entry, at, what: "emoji" })}
      onclose={() => tools?.what === "menu" && (tools = null)}
    />
  {/key}
{:else if tools}
  {@const { entry, at } = tools}
  <EmojiPicker
    anchor={at.element}
    encrypted={chat.encrypted}
    onpick={(emoji) => page.attempt(chat.kept!.react(entry.seq!, emoji))}
    onclose={() => (tools = null)}
  />
{/if}

<style>
  .place {
    container: log / inline-size;
    position: relative;
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    min-height: 0;
    /* The edge under which messages scroll. */
    border-top: 1px solid var(--line);
  }
  .log {
    overflow: hidden auto;
    overscroll-behavior: contain;
    overflow-anchor: none;
  }
  .texts {
    display: flex;
    flex-direction: column;
    min-height: 100%;
    /* Limit the line length for readability. */
    padding: 0 max(22px, (100cqw - 800px) / 2) 4px;
  }
  .log:focus-visible {
    outline-offset: -3px;
    border-radius: var(--radius);
  }
  .empty {
    display: grid;
    justify-items: center;
    gap: 4px;
    margin: auto;
    padding: 20px;
    text-align: center;
    text-wrap: balance;
    color: var(--ink-soft);
  }
  .edge {
    min-height: 30px;
    line-height: 20px;
    margin-top: auto;
    padding-top: 10px;
    font-size: 0.8125rem;
    text-align: center;
    color: var(--ink-soft);
  }
  .day,
  .new {
    display: flex;
    align-items: center;
    gap: 12px;
    margin: 16px 0 2px;
    font-size: 0.8125rem;
    font-weight: 600;
    color: var(--ink-soft);
  }
  .day > :global(*)::first-letter {
    text-transform: uppercase;
  }
  .day > :global(*),
  .new span {
    display: inline-block;
  }
  .day::before,
  .day::after,
  .new::before {
    content: "";
    flex: 1;
    height: 1px;
    background: var(--line);
  }
  .new {
    color: var(--ember);
  }
  .new::before {
    background: var(--ember);
  }
  .newest .button {
    position: absolute;
    /* Over the line ends, which are mostly empty. */
    right: max(14px, (100cqw - 800px) / 2);
    bottom: 8px;
    min-width: 42px;
    min-height: 42px;
    padding: 0 11px;
    font-size: 0.875rem;
    white-space: nowrap;
    box-shadow:
      inset 0 0 0 1px var(--line),
      var(--shadow);
  }
  @container log (max-width: 520px) {
    .texts {
      padding: 0 18px 4px;
    }
  }
</style>
