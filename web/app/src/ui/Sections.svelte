<script lang="ts" generics="T extends string">
  import type { Snippet } from "svelte";

  interface Props {
    label: string;
    sections: { value: T; label: string; count?: number }[];
    value: T;
    testid: string;
    children: Snippet;
  }
  /** ARIA tabs for a dialog. */
  let { label, sections, value = $bindable(), testid, children }: Props = $props();
  const id = $props.id();

  function onkeydown(event: KeyboardEvent) {
    const at = sections.findIndex((section) => section.value === value);
    const last = sections.length - 1;
    const to = { ArrowRight: at === last ? 0 : at + 1, ArrowLeft: at === 0 ? last : at - 1, Home: 0, End: last }[
      event.key
    ];
    if (to === undefined) return;
    event.preventDefault();
    value = sections[to]!.value;
    (event.currentTarget as HTMLElement).querySelectorAll<HTMLElement>("button")[to]?.focus();
  }
</script>

<div class="segments" role="tablist" tabindex="-1" aria-label={label} {onkeydown}>
  {#each sections as section (section.value)}
    {@const chosen = section.value === value}
    <button
      type="button"
      class="segment"
      role="tab"
      id="{id}-{section.value}"
      aria-selected={chosen}
      aria-controls={chosen ? id : undefined}
      tabindex={chosen ? 0 : -1}
      data-testid="{testid}-{section.value}"
      onclick={() => (value = section.value)}
    >
      {section.label}{#if section.count}<span class="tally">{section.count}</span>{/if}
    </button>
  {/each}
</div>
<div {id} role="tabpanel" aria-labelledby="{id}-{value}">{@render children()}</div>

<style>
  /* The shadows hide the content that scrolls past. */
  .segments {
    position: sticky;
    z-index: 2;
    top: 0;
    margin-bottom: 20px;
    box-shadow:
      0 0 0 8px var(--surface),
      -20px 0 0 8px var(--surface),
      20px 0 0 8px var(--surface);
    overflow-x: auto;
    scrollbar-width: none;
  }
  button {
    flex: 1 0 auto;
    white-space: nowrap;
  }
</style>
