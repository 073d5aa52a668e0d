<script lang="ts">
  import { usePage } from "../state/context";
  import { inLargestUnit } from "../text/duration";
  import SelectField from "../ui/SelectField.svelte";

  let { seconds = $bindable(), disabled }: { seconds: number; disabled: boolean } = $props();
  const { language } = usePage();
  const t = $derived(language.t.moderation.slowMode);
  const presets = [0, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1_800, 3_600, 7_200, 21_600];
  const choices = $derived(
    (presets.includes(seconds) ? presets : [seconds, ...presets]).map((value) => ({
      value,
      label: value === 0 ? t.off : inLargestUnit(value, language.formats),
    })),
  );
</script>

<SelectField
  label={t.title}
  hint={seconds > 0 ? t.hint : undefined}
  testid="room-slow-mode"
  {choices}
  {disabled}
  bind:value={seconds}
/>
