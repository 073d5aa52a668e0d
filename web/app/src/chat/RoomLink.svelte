<script lang="ts">
  import type { Snippet } from "svelte";
  import { Chunk } from "../state/app/chunk.svelte";
  import type { RoomAddress } from "../text/room-address";

  interface Props {
    href: string;
    address: RoomAddress;
    encrypted: boolean;
    /** The plain link, in case the card's code cannot be loaded. */
    children: Snippet;
  }
  /** Loads a room's card on demand. Its size is fixed, so loading causes no layout shift. */
  let { href, address, encrypted, children }: Props = $props();
  const chunk = new Chunk(() => import("./room-card/RoomCard.svelte"));
  const RoomCard = $derived(chunk.module?.default);
  void chunk.load();
</script>

{#if chunk.failed}{@render children()}{:else}<span class="card">
    {#if RoomCard}{#key href}<RoomCard {href} {address} {encrypted} />{/key}{/if}
  </span>{/if}

<style>
  .card {
    display: inline-block;
    width: 340px;
    max-width: 100%;
    height: 3.5rem;
    margin: 3px 0;
    border-radius: 14px;
    background: color-mix(in srgb, var(--ink) 5%, transparent);
    vertical-align: middle;
    white-space: normal;
  }
</style>
