<script lang="ts">
  import { usePage, useRoomPart } from "../state/context";
  import QualityBars from "../ui/QualityBars.svelte";
  import Popover from "../ui/Popover.svelte";

  /** The connection quality indicator, with statistics in a popover. */
  const { language } = usePage();
  const transport = $derived.by(useRoomPart("transport"));
  const video = $derived.by(useRoomPart("video"));
  const t = $derived(language.t.connection);
  const score = $derived(video.ownQuality(transport.qualityScore));
  const words = $derived(language.t.tile.quality[score]);
  const figures = $derived.by(() => {
    const { quality } = transport;
    const rows: [string, string][] = [];
    if (quality?.roundTrip !== undefined) rows.push([t.roundTrip, `${Math.round(quality.roundTrip)} ms`]);
    if (quality?.loss !== undefined) rows.push([t.loss, `${(quality.loss * 100).toFixed(1)} %`]);
    if (quality?.jitter !== undefined) rows.push([t.jitter, `${Math.round(quality.jitter)} ms`]);
    if (video.quality) {
      const { width, height, framesPerSecond, freezes } = video.quality;
      rows.push([t.picture, `${width} × ${height}, ${t.frames(Math.round(framesPerSecond))}`]);
      rows.push([t.freezes, String(freezes)]);
    }
    return rows;
  });

  let button: HTMLButtonElement | undefined = $state();
  let opened = $state(false);
</script>

{#if score !== "unknown"}
  <button
    type="button"
    data-testid="call-quality"
    data-quality={score}
    bind:this={button}
    aria-haspopup="dialog"
    aria-expanded={opened}
    title={t.title}
    onclick={() => (opened = true)}
  >
    <span aria-hidden="true"><QualityBars quality={score} /></span>
    <span class="words">{words}</span>
  </button>
{/if}

{#if opened && button}
  <Popover anchor={button} label={t.title} testid="quality-detail" onclose={() => (opened = false)}>
    <h2>{words}</h2>
    {#if figures.length > 0}
      <dl>
        {#each figures as [name, value] (name)}
          <dt>{name}</dt>
          <dd>{value}</dd>
        {/each}
      </dl>
    {:else}
      <p>{t.measuring}</p>
    {/if}
  </Popover>
{/if}

<style>
  button {
    display: inline-flex;
    align-items: center;
    gap: 8px;
    min-height: 28px;
    padding: 0 10px;
    margin: 0 -10px;
    border-radius: 999px;
    white-space: nowrap;
  }
  button:hover {
    background: color-mix(in srgb, var(--ink) 8%, transparent);
  }
  /* On a phone, the bars say that all is well. */
  @container page (max-width: 420px) {
    [data-quality="good"] .words {
      position: absolute;
      clip-path: inset(50%);
    }
  }
  h2 {
    padding: 2px 6px 10px;
    font-size: 1.0625rem;
  }
  h2::first-letter {
    text-transform: uppercase;
  }
  dl {
    display: grid;
    grid-template-columns: auto 1fr;
    gap: 8px 16px;
    margin: 0;
    padding: 0 6px;
    font-size: 0.9375rem;
  }
  dt {
    color: var(--ink-soft);
  }
  dd {
    margin: 0;
    text-align: right;
    font-weight: 600;
    font-variant-numeric: tabular-nums;
  }
</style>
