<script lang="ts">
  import Icon, { type IconName } from "./Icon.svelte";

  interface Props {
    icon: IconName;
    label: string;
    testid: string;
    /** From 0 to 2. */
    volume: number;
    onchange: (volume: number) => void;
  }
  let { icon, label, testid, volume, onchange }: Props = $props();
  const percent = $derived(Math.round(volume * 100));
</script>

<label class="volume">
  <span><Icon name={icon} size={19} /> {label} <output>{percent} %</output></span>
  <input
    type="range"
    min="0"
    max="200"
    step="5"
    value={percent}
    aria-label={label}
    data-testid={testid}
    oninput={(event) => onchange(event.currentTarget.valueAsNumber / 100)}
  />
</label>

<style>
  .volume {
    display: grid;
    gap: 6px;
    padding: 8px 10px;
  }
  .volume span {
    display: flex;
    align-items: center;
    gap: 12px;
    font-weight: 600;
  }
  output {
    margin-left: auto;
    font-variant-numeric: tabular-nums;
    font-weight: 500;
    color: var(--ink-soft);
  }
  input {
    width: 100%;
    height: 28px;
    margin: 0;
    accent-color: var(--ember);
  }
</style>
