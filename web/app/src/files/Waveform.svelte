<script lang="ts">
  import { resample } from "../audio/waveform";

  interface Props {
    /** Between 0 and 1. */
    levels: readonly number[];
    /** The played fraction, 0 to 1. */
    progress?: number;
  }
  let { levels, progress = 0 }: Props = $props();
  let width = $state(200);
  /** CSS pixels per bar. */
  const pitch = 5;
  const bars = $derived(Math.max(8, Math.floor(width / pitch)));
  const path = $derived(
    resample(levels, bars)
      .map((level, i) => {
        const half = Math.max(0.6, Math.min(1, level) * 13);
        return `M${i * pitch + pitch / 2} ${(16 - half).toFixed(1)}V${(16 + half).toFixed(1)}`;
      })
      .join(""),
  );
</script>

<div aria-hidden="true" bind:clientWidth={width}>
  {#each [false, true] as over (over)}
    <svg
      viewBox="0 0 {bars * pitch} 32"
      preserveAspectRatio="none"
      class:over
      style:clip-path={over ? `inset(0 ${((1 - progress) * 100).toFixed(2)}% 0 0)` : undefined}
    >
      <path d={path} />
    </svg>
  {/each}
</div>

<style>
  div {
    display: grid;
  }
  svg {
    grid-area: 1 / 1;
    width: 100%;
    height: 32px;
  }
  path {
    fill: none;
    stroke: var(--line-strong);
    stroke-width: 2.5;
    stroke-linecap: round;
    vector-effect: non-scaling-stroke;
  }
  .over path {
    stroke: var(--ember);
  }
</style>
