<script lang="ts">
  import type { Player, AudioItem } from "../audio/player.svelte";
  import { usePage } from "../state/context";
  import { duration } from "../text/duration";
  import Icon from "../ui/Icon.svelte";
  import Waveform from "./Waveform.svelte";

  /** Audio player controls with a seekable waveform or progress bar. */
  let { player, sound, levels }: { player: Player; sound: AudioItem; levels: readonly number[] } = $props();
  const { language } = usePage();
  const t = $derived(language.t.files);

  const current = $derived(player.current?.key === sound.key);
  const playing = $derived(current && player.playing);
  const length = $derived(current && player.length > 0 ? player.length : (sound.duration ?? 0) / 1000);
  const heard = $derived(current && length > 0 ? Math.min(1, player.time / length) : 0);
  const clock = (seconds: number) => duration(seconds * 1000);
</script>

<div class="playing">
  <button
    type="button"
    class="play"
    data-testid="play"
    data-playing={playing}
    aria-label={playing ? t.pause : t.play}
    title={playing ? t.pause : t.play}
    disabled={!sound.url}
    onclick={() => player.toggle(sound)}
  >
    <Icon name={playing ? "pause" : "play"} size={20} />
  </button>
  <div class="where">
    {#if levels.length > 0}<Waveform {levels} progress={heard} />{:else}<div class="bar">
        <div style:width="{heard * 100}%"></div>
      </div>{/if}
    <input
      type="range"
      min="0"
      max="1000"
      step="any"
      value={heard * 1000}
      aria-label={t.seek}
      aria-valuetext={t.heard(clock(heard * length), clock(length))}
      data-testid="seek"
      oninput={(event) => player.seek(sound, Number(event.currentTarget.value) / 1000)}
      onkeydown={(event) => {
        // Step by three seconds regardless of the duration.
        const step = { ArrowLeft: -3, ArrowDown: -3, ArrowRight: 3, ArrowUp: 3 }[event.key];
        if (step === undefined || length === 0) return;
        event.preventDefault();
        event.stopPropagation();
        player.seek(sound, Math.min(0.999, Math.max(0, heard + step / length)));
      }}
    />
  </div>
  {#if player.failedKey === sound.key}<p role="alert">{t.unplayable}</p>
  {:else}
    <span class="time">{length > 0 || current ? clock(current ? player.time : length) : ""}</span>
    {#if current}
      <button
        type="button"
        class="rate"
        data-testid="rate"
        aria-label={t.rate(player.rate)}
        title={t.rate(player.rate)}
        onclick={() => player.changeRate()}
      >
        {player.rate}×
      </button>
    {/if}
  {/if}
</div>

<style>
  .playing {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 4px 10px;
    min-width: 0;
  }
  .play {
    display: grid;
    flex: none;
    place-items: center;
    width: 40px;
    height: 40px;
    border-radius: 999px;
    background: var(--ember);
    color: var(--ember-ink);
  }
  .play:disabled {
    opacity: 0.5;
  }
  .where {
    position: relative;
    flex: 1 1 var(--waveform-width, 90px);
    min-width: 0;
  }
  input {
    position: absolute;
    inset: -4px 0;
    width: 100%;
    height: calc(100% + 8px);
    margin: 0;
    opacity: 0;
    cursor: pointer;
    touch-action: pan-y;
  }
  .where:focus-within:has(:focus-visible) {
    outline: 3px solid var(--ember);
    outline-offset: 2px;
    border-radius: 8px;
  }
  .bar {
    height: 5px;
    margin: 13px 0;
    border-radius: 999px;
    background: var(--line-strong);
    overflow: hidden;
  }
  .bar div {
    height: 100%;
    background: var(--ember);
  }
  .time {
    min-width: 2.9em;
    font-size: 0.8125rem;
    text-align: right;
    font-variant-numeric: tabular-nums;
    color: var(--ink-soft);
  }
  .rate {
    min-width: 42px;
    height: 26px;
    border-radius: 999px;
    background: color-mix(in srgb, var(--ink) 9%, transparent);
    font-size: 0.8125rem;
    font-weight: 700;
  }
  p {
    font-size: 0.8125rem;
    color: var(--alarm);
  }
</style>
