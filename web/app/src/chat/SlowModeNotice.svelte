<script lang="ts">
  import { usePage } from "../state/context";
  import type { SlowMode } from "../state/room/slow-mode.svelte";
  import { duration, inLargestUnit } from "../text/duration";
  import Icon from "../ui/Icon.svelte";

  /** Says that slow mode is on, and counts down to the next message. */
  let { slowMode }: { slowMode: SlowMode } = $props();
  const { language } = usePage();
  const t = $derived(language.t.moderation.slowMode);
  const left = $derived(slowMode.secondsLeft);
  const rule = $derived(slowMode.applies ? t.rule(inLargestUnit(slowMode.interval, language.formats)) : t.exempt);
</script>

<p data-testid="slow-mode" data-waiting={left > 0} title={rule}>
  <Icon name="clock" size={14} />
  {t.title}
  <span class="unseen">{rule}</span>
  <!-- A timer is not announced on each change. -->
  {#if left > 0}<b role="timer">{duration(left * 1000)}</b>{/if}
</p>

<style>
  p {
    flex: none;
    display: flex;
    align-items: center;
    gap: 5px;
    margin-left: auto;
  }
  b {
    color: var(--ink);
    font-variant-numeric: tabular-nums;
  }
</style>
