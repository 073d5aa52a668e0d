<script lang="ts">
  import { previewOf } from "../chat/preview";
  import AttachmentSummary from "../files/AttachmentSummary.svelte";
  import { usePlayback } from "../recordings/playback.svelte";
  import { useConnection, useHome, usePage, usePeople } from "../state/context";
  import { excerpt } from "../text/excerpt";
  import { fold } from "../text/fold";
  import { pathOfView, type View } from "../text/view";
  import Icon from "../ui/Icon.svelte";
  import Avatar from "../ui/Avatar.svelte";
  import RoomIcon from "./RoomIcon.svelte";
  import SearchFilters from "./SearchFilters.svelte";
  import PersonName from "../ui/PersonName.svelte";

  const { language } = usePage();
  const profiles = usePeople();
  const home = useHome();
  const connection = useConnection();
  const playback = usePlayback();
  const { search } = home;
  const t = $derived(language.t.home);
  let opened = $state("");
  const maxShown = 5;
  const query = $derived(fold(search.text));
  /** Prefix matches come first. */
  const rooms = $derived(
    [...home.listedRooms.keys()]
      .map((name) => ({ name, title: home.titleOf(name) }))
      .map((room) => ({ ...room, at: fold(`${room.title} ${room.name}`).indexOf(query) }))
      .filter(({ at }) => at >= 0 && query !== "")
      .sort((a, b) => Math.min(a.at, 1) - Math.min(b.at, 1) || a.title.localeCompare(b.title, language.locale))
      .slice(0, maxShown),
  );
  const groups = $derived(
    home.conversations
      .filter((each) => each.kind === "group" && each.name !== "" && fold(each.name).includes(query))
      .slice(0, maxShown),
  );
  const people = $derived(search.people.filter(({ id }) => id !== home.account?.id).slice(0, maxShown));

  function go(event: MouseEvent, view: View) {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    search.clear();
    home.show(view);
  }

  function where(id: string): string {
    const conversation = connection.client?.conversations.get(id);
    return conversation ? home.nameOf(conversation) : "";
  }
</script>

<section id="search-results" aria-label={t.search} data-testid="search-results">
  {#if rooms.length + groups.length + people.length > 0}
    <ul class="places">
      {#each rooms as { name, title } (name)}
        {@const view = { kind: "room", room: name } as const}
        <li>
          <a
            class="line-button"
            href={pathOfView(view)}
            data-testid="found-room"
            data-room={name}
            onclick={(event) => go(event, view)}
          >
            <span class="mark"><RoomIcon room={home.rooms.get(name)} /></span> <span class="cut">{title}</span>
          </a>
        </li>
      {/each}
      {#each groups as group (group.id)}
        {@const view = { kind: "conversation", id: group.id } as const}
        <li>
          <a class="line-button" href={pathOfView(view)} onclick={(event) => go(event, view)}>
            <span class="mark"><Icon name="people" size={20} /></span> <span class="cut">{group.name}</span>
          </a>
        </li>
      {/each}
      {#each people as person (person.id)}
        <li>
          <button
            type="button"
            class="line-button"
            data-testid="found-account"
            data-name={person.name}
            onclick={() => {
              search.clear();
              void home.openConversationWith([person]);
            }}
          >
            <span class="mark"><Avatar {person} size="26px" /></span> <span class="cut"><PersonName {person} /></span>
          </button>
        </li>
      {/each}
    </ul>
  {/if}
  <SearchFilters />
  <p role="status">
    {search.state === "looking"
      ? t.searching
      : search.state === "failed"
        ? t.searchFailed
        : search.posts.length === 0
          ? t.nothingFound
          : t.found(search.posts.length, search.hasMore)}
  </p>
  <ul>
    {#each search.posts as post (`${post.conversation}-${post.seq}`)}
      {@const key = `${post.conversation}-${post.seq}`}
      {@const file = post.files?.[0]}
      <li>
        <button
          type="button"
          class="line-button result"
          data-testid="search-result"
          class:current={opened === key}
          onclick={() => {
            opened = key;
            if (post.spoken && file) playback.found = { id: file.id, start: post.spoken.start };
            home.showConversation(post.conversation, post.seq);
          }}
        >
          <span class="head">
            <strong><PersonName person={post.from} /></strong> <span class="where">{where(post.conversation)}</span>
            <time datetime={new Date(post.time).toISOString()}>{language.when.lately(post.time, Date.now())}</time>
          </span>
          <span class="text">
            {#if post.files?.length}<AttachmentSummary
                files={post.files}
                text={post.text}
                urlOf={(file, as) => connection.client?.files.address(file.id, as) ?? ""}
              />{/if}{#each excerpt(previewOf(post, profiles), search.text) as part, i (i)}{#if part.found}<mark>
                  {part.text}
                </mark>{:else}{part.text}{/if}{/each}
          </span>
          {#if post.spoken}
            {@const speaker = file?.recording?.speakers[post.spoken.speaker]?.user}
            <span class="text" data-testid="found-spoken">
              {#if speaker}<span class="where"><PersonName person={speaker} /></span>{/if}
              {#each excerpt(post.spoken.text, search.text) as part, i (i)}{#if part.found}<mark>
                    {part.text}
                  </mark>{:else}{part.text}{/if}{/each}
            </span>
          {/if}
        </button>
      </li>
    {/each}
  </ul>
  {#if search.hasMore}<button type="button" class="button quiet" onclick={() => search.more()}>{t.older}</button>{/if}
</section>

<style>
  section {
    display: grid;
    justify-items: start;
    gap: 4px;
  }
  p {
    padding: 2px 10px;
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
  ul {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    width: 100%;
    gap: 2px;
  }
  .places {
    padding-bottom: 8px;
    margin-bottom: 6px;
    border-bottom: 1px solid var(--line);
  }
  .places .line-button {
    font-weight: 500;
  }
  .places .mark {
    display: grid;
    flex: 0 0 26px;
    justify-content: center;
    color: var(--ink-soft);
  }
  .result {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 0;
    padding-block: 9px;
    font-size: 0.9375rem;
    line-height: 1.4;
  }
  .current,
  .current:hover {
    background: var(--raised);
    box-shadow: inset 0 0 0 1px var(--line-strong);
  }
  .head {
    display: flex;
    gap: 7px;
    align-items: baseline;
    white-space: nowrap;
  }
  .where,
  time {
    font-size: 0.8125rem;
    color: var(--ink-soft);
  }
  .where,
  strong {
    overflow: hidden;
    text-overflow: ellipsis;
  }
  time {
    flex: none;
    margin-left: auto;
  }
  .text {
    display: -webkit-box;
    -webkit-line-clamp: 3;
    line-clamp: 3;
    -webkit-box-orient: vertical;
    overflow: hidden;
    overflow-wrap: anywhere;
  }
  mark {
    border-radius: 4px;
    background: var(--ember-wash);
    color: color-mix(in oklab, var(--ember), var(--ink) 30%);
    font-weight: 600;
  }
</style>
