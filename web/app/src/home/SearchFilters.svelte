<script lang="ts">
  import type { User } from "@hubbub/client";
  import { useHome, usePage, usePeople } from "../state/context";

  /** The author and conversation filters. */
  const { language } = usePage();
  const profiles = usePeople();
  const home = useHome();
  const { search } = home;
  const t = $derived(language.t.home);
  const byName = (a: { name: string }, b: { name: string }) => a.name.localeCompare(b.name, language.locale);

  /** The selected author stays listed even without results. */
  let chosen = $state.raw<readonly User[]>([]);
  /** Conversation partners, name matches and the authors of results. */
  const people = $derived.by(() => {
    const all = [
      ...chosen,
      ...home.conversations.flatMap((conversation) => conversation.people),
      ...search.people,
      ...search.posts.map(({ from }) => from),
    ];
    const named = new Map(all.filter(({ id }) => id !== "").map((person): [string, User] => [person.id, person]));
    return [...named.values()].sort(byName);
  });
  const rooms = $derived(
    [...home.listedRooms.values()]
      .flatMap(({ name, lasting }) => (lasting ? [{ id: lasting.conversation, name: home.titleOf(name) }] : []))
      .sort(byName),
  );
  const others = $derived(
    home.conversations
      .filter(({ kind }) => kind !== "room")
      .map((conversation) => ({ id: conversation.id, name: home.nameOf(conversation) }))
      .sort(byName),
  );

  function choose(id: string) {
    chosen = people.filter((person) => person.id === id);
    search.filter({ from: id });
  }
</script>

<div>
  <select
    class="input"
    class:chosen={search.from}
    data-testid="search-from"
    aria-label={t.searchFrom}
    value={search.from}
    onchange={(event) => choose(event.currentTarget.value)}
  >
    <option value="">{t.fromAnyone}</option>
    {#each people as person (person.id)}<option value={person.id}>{t.fromPerson(profiles.label(person))}</option>{/each}
  </select>
  <select
    class="input"
    class:chosen={search.within}
    data-testid="search-within"
    aria-label={t.searchWithin}
    value={search.within}
    onchange={(event) => search.filter({ within: event.currentTarget.value })}
  >
    <option value="">{t.everywhere}</option>
    {#if rooms.length > 0}<optgroup label={t.rooms}>
        {#each rooms as { id, name } (id)}<option value={id}>{name}</option>{/each}
      </optgroup>{/if}
    {#if others.length > 0}<optgroup label={t.messages}>
        {#each others as { id, name } (id)}<option value={id}>{name}</option>{/each}
      </optgroup>{/if}
  </select>
</div>

<style>
  div {
    display: grid;
    grid-template-columns: minmax(0, 1fr) minmax(0, 1fr);
    gap: 6px;
    width: 100%;
    padding-bottom: 4px;
  }
  select {
    min-height: 36px;
    padding-block: 4px;
    border-radius: 999px;
    font-size: 0.875rem;
    text-overflow: ellipsis;
  }
  .chosen {
    border-color: var(--ember);
    font-weight: 600;
  }
</style>
