<script lang="ts">
  import type { BroadcastStatus } from "@hubbub/client";
  import { usePage } from "../state/context";
  import Icon from "../ui/Icon.svelte";

  /** Says that a room is being broadcast, and to how many. It must stay visible at every screen size. */
  let { status, testid, compact = false }: { status: BroadcastStatus; testid: string; compact?: boolean } = $props();
  const { language } = usePage();
  const t = $derived(language.t.broadcast);
</script>

<span class="broadcast" class:compact role={compact ? undefined : "status"} title={compact ? `${t.notice} ${t.listening(status.listeners)}` : undefined} data-testid={testid}>
  <Icon name="broadcast" size={compact ? 15 : 18} />
  {#if compact}{t.live} · {status.listeners}<span class="unseen">{t.notice} {t.listening(status.listeners)}</span>
  {:else}{t.notice} {t.listening(status.listeners)}{/if}
</span>

<style>
  .broadcast {
    display: flex;
    align-items: center;
    gap: 8px;
    padding: 8px 14px;
    border-radius: var(--radius);
    background: var(--alarm-wash);
    color: var(--alarm);
    font-weight: 600;
    line-height: 1.35;
  }
  .compact {
    gap: 4px;
    padding: 0;
    background: none;
    font-size: 0.875rem;
    white-space: nowrap;
  }
</style>
