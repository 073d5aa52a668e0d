<script lang="ts">
  import type { RoomSummary } from "@hubbub/client";
  import Icon from "../ui/Icon.svelte";

  /** A room's type: a speaker, a hash or a megaphone, with a lock if it is private. */
  let { room }: { room: RoomSummary | undefined } = $props();
  const lasting = $derived(room?.lasting);
  const name = $derived(lasting?.announcement ? "megaphone" : lasting?.textOnly ? "hash" : "speaker");
  const locked = $derived(lasting?.enter === "invited");
  /** The lock takes the place of the speaker's waves, with which it would merge. */
  const replacesWaves = $derived(locked && name === "speaker");
</script>

<span
  class="room-icon"
  class:notched={locked && !replacesWaves}
  data-testid="room-icon"
  data-icon={name}
  data-private={locked}
>
  <Icon name={replacesWaves ? "speaker-cone" : name} size={20} />
  {#if locked}<svg class="lock" viewBox="0 0 10 12" width="9" height="11" aria-hidden="true">
      <path d="M2.700 5V3.300a2.300 2.300 0 0 1 4.600 0V5" fill="none" stroke="currentColor" stroke-width="1.500" />
      <rect y="5" width="10" height="7" rx="1.600" fill="currentColor" />
    </svg>{/if}
</span>

<style>
  .room-icon {
    position: relative;
    flex: none;
  }
  .notched > :global(:first-child) {
    clip-path: polygon(0 0, 58% 0, 58% 56%, 100% 56%, 100% 100%, 0 100%);
  }
  .lock {
    position: absolute;
    top: 4px;
    right: -2px;
  }
  .notched .lock {
    top: -1px;
  }
</style>
