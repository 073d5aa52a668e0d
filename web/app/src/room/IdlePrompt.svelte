<script lang="ts">
  import { fly } from "svelte/transition";
  import { usePage, useRoomPart } from "../state/context";

  /** The idle prompt. `over` overlays it on another view. */
  let { over = false }: { over?: boolean } = $props();
  const { language, titles } = usePage();
  const idle = $derived.by(useRoomPart("idle"));
  const t = $derived(language.t.idle);
  const to = $derived(idle.asking);
</script>

<div class="place" class:over>
  {#if to !== null}
    <p data-testid="still-there" transition:fly={{ y: -10, duration: 220 }}>
      <span><strong>{t.title}</strong> {t.text(to && titles.of(to))}</span>
      <button type="button" class="button primary" data-testid="stay" onclick={() => idle.markActive()}>
        {t.stay}
      </button>
    </p>
  {/if}
</div>

<style>
  /* An overlay, like the banner. */
  .place {
    position: relative;
    top: var(--notice-top, 0);
    z-index: var(--notice-layer, 2);
    display: flex;
    align-items: flex-start;
    justify-content: center;
    height: 0;
    padding: 0 16px;
    pointer-events: none;
  }
  .over {
    position: absolute;
    inset: 68px 0 auto;
  }
  p {
    display: flex;
    align-items: center;
    gap: 14px;
    margin-top: 2px;
    padding: 8px 8px 8px 18px;
    border-radius: 18px;
    background: var(--raised);
    box-shadow:
      inset 0 0 0 1px var(--line),
      var(--shadow-high);
    font-size: 0.9375rem;
    line-height: 1.35;
    pointer-events: auto;
  }
  .button {
    flex: none;
    min-height: 40px;
  }
</style>
