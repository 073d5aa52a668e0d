<script lang="ts">
  import { extension } from "../text/files";
  import Icon from "../ui/Icon.svelte";

  /** A file icon labeled with the extension. */
  let { name }: { name: string } = $props();
  const sign = $derived(extension(name));
</script>

<span aria-hidden="true">
  {#if sign}{sign}{:else}<Icon name="file" />{/if}
</span>

<style>
  span {
    grid-row: 1 / -1;
    align-self: center;
    display: grid;
    place-items: center;
    width: 44px;
    height: 48px;
    border-radius: 8px 14px 8px 8px;
    background: var(--ember-wash);
    color: color-mix(in oklab, var(--ember), var(--ink) 30%);
    font-size: 0.75rem;
    font-weight: 700;
  }
</style>
