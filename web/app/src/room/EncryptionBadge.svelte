<script lang="ts">
  import { usePage, useRoomPart } from "../state/context";
  import Icon from "../ui/Icon.svelte";
  import Popover from "../ui/Popover.svelte";

  /** Whether a room or call is end-to-end encrypted, with the code and the limits in a popover. */
  const { language } = usePage();
  const roomInfo = $derived.by(useRoomPart("roomInfo"));
  const roster = $derived.by(useRoomPart("roster"));
  const t = $derived(language.t.encryption);
  const status = $derived(roomInfo.encryption);
  const code = $derived(status.code && `${status.code.slice(0, 3)} ${status.code.slice(3)}`);
  /** Most rooms are not encrypted, so there it is only an icon. */
  const quiet = $derived(status.state === "off" && !roomInfo.inCall);
  const withoutKey = $derived(roomInfo.inCall ? [] : status.withoutKey.flatMap((id) => roster.person(id)?.name ?? []));

  let button: HTMLButtonElement | undefined = $state();
  let opened = $state(false);
</script>

<button
  type="button"
  class={quiet ? "quiet" : status.state}
  data-testid="encryption"
  data-state={status.state}
  data-code={status.code}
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
</button>

{#if opened && button}
  <Popover anchor={button} label={t.state[status.state]} testid="encryption-detail" onclose={() => (opened = false)}>
    <div class="card">
      <h2>{t.state[status.state]}</h2>
      {#if status.state === "off"}
        <p>{roomInfo.inCall ? t.callOff : t.roomOff}</p>
      {:else if status.state !== "on"}
        <p>{t[status.state]}</p>
      {:else}
        <p>{roomInfo.inCall ? t.call : t.room}</p>
        {#if code}
          <h3>{t.code}</h3>
          <p class="digits large">{code}</p>
          <p>{t.codeHint}</p>
        {:else}
          <p>{t.roomUnavailable}</p>
        {/if}
        {#if withoutKey.length > 0}<p class="failed">{t.withoutKey(language.list(withoutKey))}</p>{/if}
        <h3>{t.limitsTitle}</h3>
        <ul>
          {#each t.limits as limit (limit)}<li>{limit}</li>{/each}
          {#if !roomInfo.inCall}<li>{t.roomRemoved}</li>{/if}
        </ul>
      {/if}
    </div>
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
  .card {
    display: grid;
    gap: 8px;
    padding: 2px 6px 4px;
    font-size: 0.9375rem;
    line-height: 1.4;
    white-space: normal;
  }
  h2 {
    font-size: 1.0625rem;
  }
  h3 {
    margin-top: 4px;
    font-size: 0.9375rem;
  }
  .large {
    font-size: 1.75rem;
    font-weight: 700;
    letter-spacing: 0.06em;
  }
  ul {
    margin: 0;
    padding-inline-start: 1.2em;
    list-style: disc;
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
</style>
