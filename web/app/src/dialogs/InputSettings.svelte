<script lang="ts">
  import { maxThreshold, minThreshold, type GateReading } from "../audio/input/gate";
  import { usePage } from "../state/context";
  import Segments from "../ui/Segments.svelte";

  /** Input volume and sensitivity, which music mode bypasses. */
  const { language, microphone, preferences } = usePage();
  const t = $derived(language.t.input);
  const percent = $derived(Math.round(preferences.inputVolume * 100));
  const gates = $derived((["off", "auto", "manual"] as const).map((value) => ({ value, label: t.gates[value] })));

  let reading = $state.raw<GateReading>();
  $effect(() => {
    if (preferences.gate === "off") return;
    let frame = requestAnimationFrame(function read() {
      reading = microphone.gateReading;
      frame = requestAnimationFrame(read);
    });
    return () => cancelAnimationFrame(frame);
  });
  const level = $derived(Math.round(Math.max(minThreshold, Math.min(maxThreshold, reading?.level ?? minThreshold))));
  const threshold = $derived(preferences.gate === "manual" ? preferences.threshold : reading?.threshold);
  const place = (decibels: number) => `${(100 * (decibels - minThreshold)) / (maxThreshold - minThreshold)}%`;
</script>

<fieldset disabled={preferences.music}>
  <label class="field">
    <span class="label">{t.volume} <span aria-hidden="true">{percent} %</span></span>
    <input
      type="range"
      min="0"
      max="200"
      step="5"
      value={percent}
      aria-valuetext="{percent} %"
      data-testid="settings-input-volume"
      oninput={(event) => (preferences.inputVolume = event.currentTarget.valueAsNumber / 100)}
    />
  </label>
  <Segments legend={t.sensitivity} testid="settings-gate" choices={gates} bind:value={preferences.gate} />
  {#if preferences.gate !== "off"}
    <div class="field">
      <div
        class="meter"
        role="meter"
        aria-label={t.level}
        aria-valuemin={minThreshold}
        aria-valuemax={maxThreshold}
        aria-valuenow={level}
        aria-valuetext="{level} dB"
        data-testid="gate-meter"
        data-open={reading?.open ?? false}
      >
        <span class="level" style:width={place(level)}></span>
        {#if threshold !== undefined}<span class="marker" style:left={place(threshold)}></span>{/if}
      </div>
      {#if preferences.gate === "manual"}
        <input
          type="range"
          min={minThreshold}
          max={maxThreshold}
          aria-label={t.threshold}
          aria-valuetext="{preferences.threshold} dB"
          data-testid="settings-threshold"
          bind:value={preferences.threshold}
        />
      {/if}
      <p>{t.sensitivityHint}</p>
    </div>
  {/if}
</fieldset>

<style>
  fieldset {
    display: grid;
    gap: 10px;
  }
  fieldset:disabled {
    opacity: 0.6;
  }
  .label {
    display: flex;
    justify-content: space-between;
  }
  input {
    width: 100%;
    height: 24px;
    margin: 0;
    accent-color: var(--ember);
  }
  /* The margin aligns the marker with the slider's thumb. */
  .meter {
    position: relative;
    height: 10px;
    margin: 4px 8px 0;
    border-radius: 5px;
    background: var(--paper-deep);
  }
  .level {
    display: block;
    height: 100%;
    border-radius: inherit;
    background: var(--line-strong);
    transition: width 0.06s linear;
  }
  [data-open="true"] .level {
    background: var(--moss);
  }
  .marker {
    position: absolute;
    inset-block: -4px;
    width: 2px;
    margin-left: -1px;
    background: var(--ink);
  }
  p {
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
</style>
