<script lang="ts">
  import { usePage } from "../state/context";

  /** `onchange` must reopen the microphone with the new constraints. */
  let { testid, onchange }: { testid: string; onchange: () => unknown } = $props();
  const { language, preferences } = usePage();
  const t = $derived(language.t.music);
  const id = $props.id();
</script>

<div>
  <label class="check">
    <input
      type="checkbox"
      role="switch"
      data-testid={testid}
      aria-describedby={id}
      bind:checked={() => preferences.music, (on) => ((preferences.music = on), void onchange())}
    />
    {t.title}
  </label>
  <p {id}>{t.hint}</p>
</div>

<style>
  p {
    font-size: 0.875rem;
    line-height: 1.35;
    color: var(--ink-soft);
    text-wrap: pretty;
  }
</style>
