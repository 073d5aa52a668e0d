<script lang="ts">
  import { userIdOf, type Named } from "../state/app/names.svelte";
  import { usePage, usePeople } from "../state/context";

  interface Props {
    person: Named;
    /** Wraps a long name instead of cutting it. */
    wrap?: boolean;
    /** Colors and marks the name of an owner or moderator. */
    ranked?: boolean;
  }
  /** A user's name, with the mark of a guest, bot, phone caller or stream, and the username where names collide. */
  let { person, wrap = false, ranked = false }: Props = $props();
  const { language } = usePage();
  const people = usePeople();
  const id = $derived(userIdOf(person));
  const name = $derived(people.nameOf(person));
  const mark = $derived(people.names.markOf(person));
  const handle = $derived(people.names.handle({ id, name }));
  const role = $derived(ranked ? people.of(id)?.role : undefined);
  const rank = $derived(role === "member" ? undefined : role);
  $effect(() => people.names.show({ id, name }));
</script>

<!-- The additions are generated content, so that selecting and copying a name gives only the name. -->
<span class="person-name" class:wrap data-rank={rank}>
  <bdi class="cut">{name}</bdi>{#if mark && !(mark === "guest" && people.isLoading(id))}<span
      class="kind {mark}"
      data-testid="{mark}-mark"
      data-text={language.t.people.marks[mark]}
    ></span>{/if}{#if rank}<span class="kind" data-text={language.t.people.ranks[rank]}></span>{/if}{#if handle}<bdi
      class="handle cut"
      data-testid="name-handle"
      data-text={handle}
    ></bdi>{/if}
</span>

<style>
  .person-name {
    display: inline-flex;
    align-items: baseline;
    gap: 0.35em;
    min-width: 0;
    max-width: 100%;
  }
  [data-rank="owner"] {
    color: color-mix(in oklab, var(--ember), var(--ink) 15%);
  }
  [data-rank="moderator"] {
    color: var(--moss);
  }
  .wrap {
    flex-wrap: wrap;
    justify-content: center;
    row-gap: 0;
  }
  .wrap .cut {
    max-width: 100%;
    white-space: normal;
    overflow-wrap: anywhere;
  }
  [data-text]::after {
    content: " " attr(data-text);
  }
  .kind {
    flex: none;
    align-self: center;
    padding: 0 5px;
    border-radius: 6px;
    background: color-mix(in srgb, currentColor 11%, transparent);
    font: 600 0.6875rem / 1.5 var(--text);
    letter-spacing: 0;
    white-space: nowrap;
  }
  .handle {
    /* It yields to the name, but no name can push it out of view. */
    flex: 0 2 auto;
    min-width: 3.2em;
    max-width: 8em;
    font: 400 0.8125rem var(--text);
    letter-spacing: 0;
  }
</style>
