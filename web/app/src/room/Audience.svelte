<script lang="ts">
  import type { Participant } from "@hubbub/client";
  import { usePage, useRoomPart } from "../state/context";
  import Icon from "../ui/Icon.svelte";
  import { filterByName } from "./grid";
  import ParticipantGrid from "./ParticipantGrid.svelte";
  import RaisedHands from "./RaisedHands.svelte";
  import PersonMenu from "./PersonMenu.svelte";

  /** A large room's audience, with search and raised hands. */
  const { language } = usePage();
  const roster = $derived.by(useRoomPart("roster"));
  const layout = $derived.by(useRoomPart("layout"));
  const permissions = $derived.by(useRoomPart("permissions"));
  const t = $derived(language.t.hall);
  const { audience, hands } = $derived(layout);

  let search = $state("");
  const found = $derived(filterByName(audience, search));

  let opened = $state<{ id: string; anchor: HTMLElement } | null>(null);
  const person = $derived(opened && roster.person(opened.id));
  function onopen({ id }: Participant, anchor: HTMLElement) {
    opened = { id, anchor };
  }

  const place = $derived(hands.findIndex(({ id }) => id === roster.self.id) + 1);
</script>

<section aria-label={t.audience} data-testid="audience">
  <header>
    <h2>{t.audience} <span data-testid="audience-count">{audience.length}</span></h2>
    <label>
      <Icon name="search" size={17} />
      <input
        type="search"
        data-testid="audience-search"
        placeholder={t.search}
        aria-label={t.search}
        autocomplete="off"
        enterkeyhint="search"
        bind:value={search}
      />
    </label>
  </header>
  {#if roster.listener}
    <p class="listening" data-testid="listening">
      <Icon name={place > 0 ? "hand" : "ear"} size={18} />
      <span role="status">{place > 0 ? t.inLine(place) : language.t.controls.listenerHint}</span>
    </p>
  {/if}
  {#if permissions.mayModerate && hands.length > 0}<RaisedHands {hands} {onopen} />{/if}
  <p class={search.trim() && found.length === 0 ? "nobody" : "unseen"} role="status" data-testid="audience-found">
    {search.trim() ? t.found(found.length) : ""}
  </p>
  <ParticipantGrid
    people={found}
    self={roster.self.id}
    label="{t.audience}, {language.t.room.people(found.length)}"
    {onopen}
  />
</section>

{#if opened && person}
  <PersonMenu {person} anchor={opened.anchor} onclose={() => (opened = null)} />
{/if}

<style>
  section {
    display: flex;
    flex-direction: column;
    min-height: 0;
    margin: 0 24px;
    padding-top: 10px;
    border-top: 1px solid var(--line);
  }
  header {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: 16px;
    padding-bottom: 8px;
  }
  h2 {
    font-size: 1.125rem;
    white-space: nowrap;
  }
  h2 span {
    margin-left: 4px;
    font-variant-numeric: tabular-nums;
    color: var(--ink-soft);
  }
  label {
    display: flex;
    flex: 0 1 240px;
    align-items: center;
    gap: 8px;
    min-width: 0;
    height: 40px;
    padding: 0 14px;
    border-radius: 999px;
    background: var(--paper-deep);
    color: var(--ink-soft);
  }
  label:focus-within {
    outline: 2px solid var(--ember);
  }
  input {
    width: 100%;
    min-width: 0;
    border: 0;
    outline: 0;
    background: none;
    color: var(--ink);
  }
  input::placeholder {
    color: var(--ink-soft);
    opacity: 1;
  }
  /* Browsers use their own color for this button. */
  input::-webkit-search-cancel-button {
    filter: grayscale(1);
  }
  .listening {
    display: flex;
    align-items: center;
    gap: 10px;
    margin-bottom: 8px;
    padding: 8px 14px;
    border-radius: var(--radius);
    background: var(--ember-wash);
    font-weight: 600;
    line-height: 1.3;
  }
  .nobody {
    padding: 12px 0;
    color: var(--ink-soft);
  }
  @container page (max-width: 520px) {
    section {
      margin: 0 16px;
    }
  }
  @media (max-height: 480px) {
    section {
      border: 0;
    }
  }
</style>
