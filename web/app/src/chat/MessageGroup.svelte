<script lang="ts">
  import { mentionsUser, type HubbubError } from "@hubbub/client";
  import Attachments from "../files/Attachments.svelte";
  import TranslatedText from "./TranslatedText.svelte";
  import LinkPreview from "./LinkPreview.svelte";
  import { useHome, usePage, usePeople } from "../state/context";
  import { openPerson } from "../state/app/global-dialogs.svelte";
  import type { Chat } from "../state/room/chat.svelte";
  import type { RoomChat } from "../state/room/room-chat.svelte";
  import { describeFiles } from "../text/files";
  import type { Entry } from "../text/timeline";
  import { unsentMessage } from "./unsent";
  import { contextMenu, type MenuAnchor } from "../ui/context-menu";
  import Icon from "../ui/Icon.svelte";
  import Avatar from "../ui/Avatar.svelte";
  import PersonName from "../ui/PersonName.svelte";
  import { startReply } from "./composer-modes";
  import ReplyQuote from "./ReplyQuote.svelte";
  import Reactions from "./Reactions.svelte";
  import RichText from "./RichText.svelte";
  import UnverifiedBadge from "./UnverifiedBadge.svelte";
  import { previewOf } from "./preview";

  interface Props {
    /** Consecutive messages by one author; never empty. */
    entries: Entry[];
    chat: Chat;
    /** The joined room, which enables private messages. */
    room?: RoomChat | undefined;
    now: number;
    /** The key of the message whose toolbar is in the tab order. */
    current: string;
    /** The sequence number of the highlighted message. */
    marked: number;
    ontools: (entry: Entry, at: MenuAnchor, what: "menu" | "emoji") => void;
  }
  let { entries, chat, room, now, current, marked, ontools }: Props = $props();

  const page = usePage();
  const { language, titles } = page;
  const people = usePeople();
  const home = useHome();
  const t = $derived(language.t.chat);
  const first = $derived(entries[0]!);
  const last = $derived(entries.at(-1)!);
  const author = $derived(people.authorOf(first));
  const hidden = $derived(first.blocked === true);
  const whisper = $derived(first.kind === "whisper");
  const peer = $derived(first.peer);
  const byTouch = matchMedia("(hover: none)").matches;

  // Without hover, tapping a message opens its menu.
  function ontouch(event: MouseEvent & { currentTarget: HTMLElement }, entry: Entry) {
    const on = event.target as Element;
    if (byTouch && chat.hasMenu(entry) && !on.closest("a, button, input, video") && !getSelection()?.toString())
      ontools(entry, { element: event.currentTarget }, "menu");
  }
  /** Whether the message can be resent without its rejected attachments. */
  const canSendRest = ({ text, uploads = [] }: Entry) => {
    const refused = uploads.filter(({ error }) => error && !error.isConnectionLoss).length;
    return refused > 0 && (text !== "" || refused < uploads.length);
  };
  async function press(entry: Entry, command: string): Promise<boolean> {
    let received = false;
    await page.attempt(
      chat.press(entry, command).then(
        () => (received = true),
        (error: HubbubError) => {
          if (error.reason !== "offline") throw error;
          page.toasts.show(language.t.bots.isAway(people.label(first)));
        },
      ),
    );
    return received;
  }
</script>

{#snippet when(entry: Entry)}
  <time datetime={new Date(entry.time).toISOString()} title={language.when.exact(entry.time)}>
    {language.when.short(entry.time, now)}
  </time>
{/snippet}

{#snippet status(entry: Entry)}
  {#if entry.delivery === "failed"}
    <p class="status failed" role="alert">
      <span><Icon name="alert" size={15} /> {unsentMessage(entry, language.t)}</span>
      <button type="button" onclick={() => chat.retry(entry)}>
        {canSendRest(entry) ? language.t.files.sendRest : t.retry}
      </button>
      <button type="button" onclick={() => chat.discard(entry)}>{t.discard}</button>
    </p>
  {:else if entry.delivery === "unkept"}
    <p class="status"><Icon name="clock" size={15} /> {t.unkept}</p>
  {:else if entry.kind === "whisper" && entry.own && entry === last}
    <p class="status">
      {#if entry.delivery === "delivered"}<Icon name="check" size={15} /> {t.delivered}
      {:else if entry.delivery === "stored"}{t.stored}
      {:else}<Icon name="clock" size={15} /> {t.sending}{/if}
    </p>
  {/if}
{/snippet}

{#if hidden}
  <p class="status blocked" data-testid="blocked-messages">
    <Icon name="ban" size={15} />
    {language.t.safety.blockedMessages(entries.length)}
    <button type="button" onclick={() => chat.reveal(entries)}>{language.t.safety.show}</button>
  </p>
{/if}
<article {hidden} class:whisper class:own={first.own}>
  <header>
    <span class="face"><Avatar person={author} size="34px" /></span>
    <div class="line">
      {#if !room && home.open && first.user}
        <h3>
          <button
            type="button"
            title={language.t.home.aboutPerson(people.label(author))}
            aria-haspopup="dialog"
            data-testid="message-author"
            onclick={(event) => openPerson(author, event.currentTarget)}
          >
            <PersonName person={author} ranked />
          </button>
        </h3>
      {:else if !room || whisper || first.own}
        <h3><PersonName person={author} ranked /></h3>
      {:else}
        <h3>
          <button
            type="button"
            title={language.t.person.whisper}
            onclick={() => room.whisperTo({ user: first.user, name: first.name })}
          >
            <PersonName person={author} ranked />
          </button>
        </h3>
      {/if}
      {#if first.nameCheck}<UnverifiedBadge cause={first.nameCheck} />{/if}
      {@render when(first)}
    </div>
  </header>
  {#if first.unencrypted}
    <p class="privately" data-testid="whisper-unencrypted">
      <Icon name="unlock" size={17} />
      {language.t.encryption.outsideWhisper}
    </p>
  {:else if whisper && peer}
    <p class="privately">
      <Icon name="whisper" size={17} />
      {t.onlyYouAnd(people.label(peer))}
      {#if !first.own && room}
        <button type="button" data-testid="whisper-reply" onclick={() => room.whisperTo(peer)}>
          <Icon name="reply" size={16} />
          {t.reply}
        </button>
      {/if}
    </p>
  {/if}
  {#each hidden ? [] : entries as entry (entry.key)}
    {@const mentioned = !entry.own && !entry.deleted && mentionsUser(entry, chat.self)}
    <!-- The toolbar provides keyboard access. -->
    <!-- svelte-ignore a11y_click_events_have_key_events, a11y_no_static_element_interactions -->
    <div
      class="entry"
      class:pending={entry.delivery === "sending"}
      class:mentioned
      class:marked={marked > 0 && entry.seq === marked}
      data-testid={whisper ? "whisper-message" : "chat-message"}
      data-key={entry.key}
      data-seq={entry.seq}
      data-author={entry.name}
      data-to={whisper && entry.own ? peer?.name : undefined}
      data-own={entry.own}
      data-mentioned={mentioned}
      data-status={entry.delivery}
      title={language.when.exact(entry.time)}
      onclick={(event) => ontouch(event, entry)}
      {@attach chat.hasMenu(entry) && contextMenu((at) => ontools(entry, at, "menu"))}
    >
      {#if entry.pinned}<p class="status" data-testid="message-pinned">
          <Icon name="pin" size={15} />
          {language.t.organize.pinned}
        </p>{/if}
      {#if entry.reply}<ReplyQuote seq={entry.reply} {chat} />{/if}
      {#if entry.room}<p class="status">
          <Icon name="whisper" size={15} />
          {t.whisperedIn(titles.of(entry.room))}
        </p>{/if}
      {#if entry.deleted}
        <p class="deleted">{t.deleted}</p>
      {:else}
        {#snippet edited()}<span class="edited" title={language.when.exact(entry.edited!)}>{t.edited}</span>{/snippet}
        {@const link = chat.links.of(entry)}
        <div class="body">
          <div>
            {#if entry.text !== ""}<RichText
                text={entry.text}
                encrypted={chat.encrypted}
                mentioned={chat.mentions.in(entry)}
                nameOf={entry.seq === undefined ? undefined : (id) => people.accountName(id)}
                self={chat.self}
                after={entry.edited ? edited : undefined}
                onpress={people.of(entry.user)?.bot ? (command) => press(entry, command) : undefined}
              />{/if}
            <TranslatedText {entry} translations={chat.translations} encrypted={chat.encrypted} />
            {#if entry.files?.length}<Attachments {entry} {chat} />{/if}
            {#if link}<LinkPreview {link} awaited={!entry.link} onunseen={() => chat.links.unseen(entry.key)} />{/if}
          </div>
          {#if chat.kept}<Reactions {entry} {chat} self={chat.self} />{/if}
        </div>
      {/if}
      {@render status(entry)}
      {#if chat.hasMenu(entry)}
        <div class="tools">
          {#if chat.kept}
            <button
              type="button"
              tabindex="-1"
              title={t.react}
              aria-label={t.react}
              data-testid="message-react"
              onclick={(event) => ontools(entry, { element: event.currentTarget }, "emoji")}
            >
              <Icon name="smile" size={18} />
            </button>
            <button
              type="button"
              tabindex="-1"
              title={t.reply}
              aria-label={t.reply}
              data-testid="message-reply"
              onclick={() => startReply(page, chat, entry)}
            >
              <Icon name="reply" size={18} />
            </button>
          {/if}
          <button
            type="button"
            tabindex={entry.key === current ? 0 : -1}
            class="more"
            title={t.more}
            aria-label="{t.more}: {people.label(author)}, {previewOf(entry, people).slice(0, 80) ||
              describeFiles(entry.files ?? [], language.t.files)}"
            aria-haspopup="menu"
            data-testid="message-more"
            onclick={(event) => ontools(entry, { element: event.currentTarget }, "menu")}
          >
            <Icon name="more" size={18} />
          </button>
        </div>
      {/if}
    </div>
  {/each}
</article>

<style>
  article {
    margin-top: 14px;
    display: grid;
    grid-template-columns: 34px minmax(0, 1fr);
    column-gap: 10px;
  }
  header {
    display: contents;
  }
  .face {
    grid-row: 1 / span 2;
  }
  /* Leave space for the first message's toolbar. */
  .line {
    grid-column: 2;
    grid-row: 1;
    display: flex;
    align-items: baseline;
    gap: 8px;
    min-width: 0;
  }
  h3 {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
    font-size: 0.9375rem;
    line-height: 1.5;
    letter-spacing: -0.005em;
  }
  h3 button {
    max-width: 100%;
    overflow: hidden;
    text-overflow: ellipsis;
    font-weight: 700;
  }
  h3 button:hover {
    text-decoration: underline;
    text-underline-offset: 3px;
  }
  time {
    flex: none;
    font-size: 0.8125rem;
    line-height: 1.75;
    color: var(--ink-soft);
    white-space: nowrap;
  }
  .entry,
  .privately {
    grid-column: 2;
  }
  .entry {
    position: relative;
    margin: 0 -8px;
    padding: 1px 8px;
    border-radius: 10px;
    transition: background-color 0.5s;
  }
  .entry + .entry {
    margin-top: 2px;
  }
  .pending {
    opacity: 0.6;
  }
  .mentioned,
  .entry.mentioned:hover {
    padding-block: 3px;
    border-radius: 3px 10px 10px 3px;
    background: var(--mention);
    box-shadow: inset 3px 0 var(--mention-line);
  }
  .marked,
  .entry.marked:hover {
    background: var(--ember-wash);
  }
  .deleted {
    font-style: italic;
    color: var(--ink-soft);
  }
  .body {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 5px;
  }
  .body > :global(ul) {
    margin-bottom: 3px;
  }
  .entry :global(p > .edited) {
    margin-left: 0.4em;
  }
  .edited {
    white-space: nowrap;
    font-size: 0.8125rem;
    color: var(--ink-soft);
  }
  .status {
    display: flex;
    align-items: center;
    gap: 5px;
    font-size: 0.8125rem;
    color: var(--ink-soft);
  }
  .failed {
    flex-wrap: wrap;
    color: var(--alarm);
    font-weight: 600;
  }
  .failed > span {
    display: flex;
    align-items: center;
    gap: inherit;
  }
  .failed button {
    padding: 4px 6px;
    font-weight: 700;
    text-decoration: underline;
    text-underline-offset: 3px;
  }
  .tools {
    position: absolute;
    z-index: 1;
    bottom: calc(100% - 3px);
    right: 4px;
    display: flex;
    border-radius: 999px;
    background: var(--raised);
    box-shadow:
      inset 0 0 0 1px var(--line),
      var(--shadow);
    opacity: 0;
    pointer-events: none;
  }
  .tools button {
    display: grid;
    place-items: center;
    width: 34px;
    height: 32px;
    border-radius: 999px;
    color: var(--ink-soft);
  }
  .tools button:hover {
    color: var(--ember);
  }
  .tools:focus-within {
    opacity: 1;
    pointer-events: auto;
  }
  @media (hover: hover) {
    .entry:hover {
      background: color-mix(in srgb, var(--ink) 4%, transparent);
    }
    .entry:hover .tools {
      opacity: 1;
      pointer-events: auto;
    }
  }
  @media (hover: none) {
    .tools {
      display: none;
    }
  }
  .whisper {
    margin: 14px -12px 0;
    padding: 12px;
    border: 1.5px dashed var(--dusk-line);
    border-radius: 18px;
    background: var(--dusk-wash);
  }
  .whisper + :global(.whisper) {
    margin-top: 8px;
  }
  .privately {
    display: flex;
    align-items: center;
    gap: 6px;
    min-height: 28px;
    font-size: 0.8125rem;
    font-weight: 600;
    color: var(--dusk);
  }
  .privately button {
    display: inline-flex;
    align-items: center;
    gap: 4px;
    min-height: 32px;
    margin: -4px -6px -4px auto;
    padding: 0 10px;
    border-radius: 999px;
    font-weight: 700;
  }
  .privately button:hover {
    background: color-mix(in srgb, var(--dusk) 14%, transparent);
  }
  article[hidden] {
    display: none;
  }
  .blocked {
    padding: 8px 12px;
  }
  .blocked button {
    min-height: 24px;
    text-decoration: underline;
  }
</style>
