<script lang="ts">
  import { useOptionalRoomPart, usePage } from "../state/context";

  /** The captions of the joined room or call, in a view that hides its own panel. */
  const { language } = usePage();
  const captions = $derived.by(useOptionalRoomPart("captions"));
</script>

{#if captions?.enabled}
  <div>
    {#await import("./CaptionPanel.svelte") then { default: CaptionPanel }}
      <CaptionPanel {captions} speaks={false} configurable={false} />
    {:catch}
      <p role="alert">{language.t.captions.loadFailed}</p>
    {/await}
  </div>
{/if}

<style>
  div {
    display: flex;
    flex: none;
    justify-content: center;
    min-width: 0;
    padding: 6px 8px;
  }
</style>
