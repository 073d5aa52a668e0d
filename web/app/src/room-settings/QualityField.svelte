<script lang="ts">
  import { usePage } from "../state/context";
  import { asChoice, choices } from "./qualities";

  interface Props {
    /** In kbit/s; 0 is the default. */
    quality: number;
    testid: string;
    disabled?: boolean;
  }
  /** A room's audio bitrate cap. */
  let { quality = $bindable(), testid, disabled = false }: Props = $props();
  const { language } = usePage();
  const t = $derived(language.t.music);
  const id = $props.id();
</script>

<div class="field">
  <label for={id}>{t.quality}</label>
  <select
    {id}
    class="input"
    data-testid={testid}
    bind:value={() => asChoice(quality), (chosen) => (quality = chosen)}
    {disabled}
    aria-describedby="{id}-hint"
  >
    {#each choices(asChoice(quality), t) as { value, label } (value)}<option {value}>{label}</option>{/each}
  </select>
  <p id="{id}-hint">{t.qualityHint}</p>
</div>

<style>
  p {
    font-size: 0.875rem;
    color: var(--ink-soft);
    text-wrap: pretty;
  }
</style>
