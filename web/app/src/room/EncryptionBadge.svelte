<script lang="ts">
  import { usePage, useRoomPart } from "../state/context";
  import Icon from "../ui/Icon.svelte";
  import Popover from "../ui/Popover.svelte";
  import EncryptionDetails from "./EncryptionDetails.svelte";

  /** Whether a room or call is end-to-end encrypted, with the code and the limits in a popover. */
  const { language } = usePage();
  const roomInfo = $derived.by(useRoomPart("roomInfo"));
  const t = $derived(language.t.encryption);
  const status = $derived(roomInfo.encryption);
  const isPair = $derived(roomInfo.inCall && !roomInfo.inGroupCall);
  const code = $derived(isPair && status.code && `${status.code.slice(0, 3)} ${status.code.slice(3)}`);
  /** Most rooms are not encrypted, so there it is only an icon. */
  const quiet = $derived(status.state === "off" && !roomInfo.inCall);
  /** What the panel warns of in an encrypted room. */
  const warning = $derived.by(() => {
    if (status.state !== "on") return undefined;
    if (status.unverified?.length || status.renamedTo !== undefined || status.withoutKey.length) return "unverified";
    return status.older?.length ? "older" : undefined;
  });

  let button: HTMLButtonElement | undefined = $state();
  let opened = $state(false);
</script>

<button
  type="button"
  class={quiet ? "quiet" : status.state}
  data-testid="encryption"
  data-state={status.state}
  data-code={status.code}
  data-cause={status.cause}
  data-warning={warning}
  bind:this={button}
  aria-haspopup="dialog"
  aria-expanded={opened}
  aria-label={quiet ? t.state.off : undefined}
  title={t.state[status.state]}
  onclick={() => (opened = true)}
>
  <Icon name={status.state === "on" || status.state === "pending" ? "shield" : "shield-off"} size={16} />
  {#if code}<span class="unseen">{t.state.on}. {t.code}</span> <span class="digits">{code}</span>{:else if !quiet}{t
      .short[status.state]}{/if}
  {#if warning}<span class="mark {warning}" aria-hidden="true">!</span><span class="unseen">{t.hasWarning}</span>{/if}
</button>

{#if opened && button}
  <Popover anchor={button} label={t.state[status.state]} testid="encryption-detail" onclose={() => (opened = false)}>
    <EncryptionDetails />
  </Popover>
{/if}

<style>
  button {
    position: relative;
    display: inline-flex;
    flex: none;
    align-items: center;
    gap: 4px;
    min-width: 24px;
    min-height: 24px;
    margin: -2px -4px;
    padding: 0 4px;
    border-radius: 999px;
    font-weight: 600;
    white-space: nowrap;
  }
  button:hover {
    background: color-mix(in srgb, var(--ink) 8%, transparent);
  }
  .on {
    color: var(--moss);
  }
  .off,
  .failed {
    color: var(--alarm);
  }
  .digits {
    font-variant-numeric: tabular-nums;
  }
  .mark {
    width: 16px;
    border-radius: 50%;
    background: var(--ink-soft);
    color: var(--paper);
    font-size: 0.75rem;
    font-weight: 700;
    line-height: 16px;
    text-align: center;
  }
  .unverified {
    background: var(--alarm);
  }
</style>
