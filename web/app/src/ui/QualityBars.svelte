<script lang="ts">
  import { usePage } from "../state/context";
  import type { PublishedAttributes } from "../state/room/attributes";

  let { quality }: { quality: PublishedAttributes["quality"] } = $props();
  const { language } = usePage();
  const lit = $derived({ good: 3, fair: 2, poor: 1, lost: 0, unknown: -1 }[quality]);
</script>

{#if lit >= 0}
  <svg
    viewBox="0 0 16 12"
    width="16"
    height="12"
    class={quality}
    role="img"
    aria-label={language.t.tile.quality[quality]}
  >
    <title>{language.t.tile.quality[quality]}</title>
    {#each [0, 1, 2] as bar (bar)}
      <rect x={1 + bar * 5} y={8 - bar * 4} width="3.4" height={4 + bar * 4} rx="1.2" class:lit={bar < lit} />
    {/each}
  </svg>
{/if}

<style>
  rect {
    fill: var(--line-strong);
    opacity: 0.45;
  }
  .lit {
    opacity: 1;
    fill: var(--ink-soft);
  }
  .good {
    opacity: 0.7;
  }
  .poor .lit,
  .lost rect {
    fill: var(--alarm);
  }
</style>
