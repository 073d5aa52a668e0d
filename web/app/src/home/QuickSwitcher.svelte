<script lang="ts">
  import { onDestroy, tick } from "svelte";
  import { useConnection, useHome, usePage } from "../state/context";
  import { useLists } from "../state/home/lists.svelte";
  import { Switcher } from "../state/home/switcher.svelte";
  import { isUnread, type Destination } from "../text/destinations";
  import { pathOfView } from "../text/view";
  import Modal from "../ui/Modal.svelte";
  import PersonName from "../ui/PersonName.svelte";
  import AvatarStack from "./AvatarStack.svelte";
  import { tabToJoinNext } from "./focus-content";
  import RoomIcon from "./RoomIcon.svelte";
  import UnreadBadge from "./UnreadBadge.svelte";

  let { onclose }: { onclose: () => void } = $props();
  const { language, toasts } = usePage();
  const home = useHome();
  const lists = useLists();
  const connection = useConnection();
  const t = $derived(language.t.sidebar);
  const id = $props.id();

  const switcher = new Switcher(
    // A snapshot, so that a new message does not move the rows under the user's hand.
    lists.destinations,
    // The previous view comes first, so that Ctrl+K and Enter go back and forth.
    lists.recent.filter((path) => path !== pathOfView(home.view)),
    async (text) => {
      const found = (await connection.client?.accounts.find(text)) ?? [];
      return found.filter(({ id }) => id !== home.account?.id && !connection.blockFilter.has(id));
    },
  );
  onDestroy(() => switcher.stop());

  /** A pasted link's key must not reach the server as a search. */
  const withoutFragment = (text: string) => text.replace(/#k=.*/su, "");

  function go({ view, people, title }: Destination) {
    if (view) home.show(view);
    else if (people) void home.openConversationWith(people);
    toasts.announcer.announce(title);
    onclose();
    if (view?.kind === "room") void tick().then(tabToJoinNext);
  }

  async function onkeydown(event: KeyboardEvent) {
    // Safari ends a composition before its Enter key, which only `keyCode` then marks (WebKit bug 165004).
    if (event.isComposing || event.keyCode === 229) return;
    if (event.key === "ArrowDown" || event.key === "ArrowUp") {
      event.preventDefault();
      switcher.step(event.key === "ArrowUp" ? -1 : 1);
    } else if (event.key === "Enter") {
      event.preventDefault();
      const chosen = await switcher.choose();
      if (chosen) go(chosen);
    }
  }
</script>

<Modal title={t.switcher} testid="switcher" {onclose}>
  <input
    class="input"
    role="combobox"
    aria-label={t.switcherPlaceholder}
    aria-expanded={switcher.results.length > 0}
    aria-controls={id}
    aria-autocomplete="list"
    aria-activedescendant={switcher.selected && `${id}-${switcher.results.indexOf(switcher.selected)}`}
    placeholder={t.switcherPlaceholder}
    autocomplete="off"
    autocapitalize="off"
    spellcheck="false"
    enterkeyhint="go"
    maxlength="64"
    data-testid="switcher-input"
    data-opens-links
    oninput={(event) => switcher.setQuery(withoutFragment(event.currentTarget.value))}
    {onkeydown}
  />
  <div class="results">
    <ul {id} role="listbox" aria-label={t.switcher} hidden={switcher.results.length === 0}>
      {#each switcher.results as result, i (result.key)}
        {@const { room, conversation, people = [] } = result}
        {@const selected = result === switcher.selected}
        <!-- The field has the keyboard. -->
        <!-- svelte-ignore a11y_click_events_have_key_events -->
        <li
          id="{id}-{i}"
          class="line-button"
          class:unread={isUnread(conversation)}
          role="option"
          aria-selected={selected}
          data-testid="switcher-result"
          data-name={result.title}
          onclick={() => go(result)}
          {@attach (row) => void (selected && row.scrollIntoView({ block: "nearest" }))}
        >
          <span class="picture">
            {#if room}<RoomIcon {room} />{:else}<AvatarStack {people} size={24} />{/if}
          </span>
          <span class="name cut">
            {#if people[0] && conversation?.kind !== "group"}<PersonName person={people[0]} />{:else}{result.title}{/if}
          </span>
          <span class="category cut">{room?.lasting?.category}</span>
          {#if conversation}<UnreadBadge {conversation} />{/if}
        </li>
      {/each}
    </ul>
  </div>
  <p role="status">
    {switcher.failed
      ? t.peopleFailed
      : switcher.results.length === 0 && !switcher.searching
        ? t.nothingFound
        : t.switcherHint}
  </p>
</Modal>

<style>
  /* A fixed height keeps the field still while the results change. */
  .results {
    height: calc(8 * var(--row));
    margin: 10px 0;
    --row: 44px;
  }
  li {
    position: relative;
    gap: 10px;
    min-height: var(--row);
    cursor: pointer;
  }
  li[aria-selected="true"] {
    background: var(--ember-wash);
  }
  .picture {
    display: grid;
    flex: none;
    place-items: center;
    width: 24px;
    color: var(--ink-soft);
  }
  .unread .name {
    font-weight: 700;
  }
  .category {
    flex: 1 1 0;
    text-align: right;
  }
  .category,
  p {
    font-size: 0.8125rem;
    color: var(--ink-soft);
  }
</style>
