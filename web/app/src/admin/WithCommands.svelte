<script lang="ts">
  /** A sentence in which text between backticks is a command. */
  let { text }: { text: string } = $props();
</script>

{#each text.split("`") as part, i (i)}{#if i % 2}<code>{part}</code>{:else}{part}{/if}{/each}

<style>
  code {
    display: inline-block;
    padding: 0 4px;
    border-radius: 4px;
    background: var(--paper-deep);
    color: var(--ink);
    font-size: 0.9em;
    user-select: all;
  }
</style>
