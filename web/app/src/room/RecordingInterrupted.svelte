<script lang="ts">
  import { usePage, useRoomPart } from "../state/context";
  import Icon from "../ui/Icon.svelte";

  /** Stays until it is closed or a new recording starts: a toast is easily missed during a reconnect. */
  const { language } = usePage();
  const transport = $derived.by(useRoomPart("transport"));
  const permissions = $derived.by(useRoomPart("permissions"));
  const hostActions = $derived.by(useRoomPart("hostActions"));
  const capture = $derived.by(useRoomPart("capture"));
  const t = $derived(language.t.recording);
</script>

<div class="place" role="alert">
  {#if capture.recordingInterrupted && transport.connection === "connected"}
    <p data-testid="recording-interrupted">
      <span>{t.interrupted}</span>
      {#if permissions.mayRecord}<button
          type="button"
          class="button primary"
          data-testid="record-again"
          onclick={() => hostActions.record(true)}
        >
          {t.again}
        </button>{/if}
      <button
        type="button"
        class="icon-button"
        data-testid="recording-interrupted-close"
        title={language.t.app.close}
        aria-label={language.t.app.close}
        onclick={() => (capture.recordingInterrupted = false)}
      >
        <Icon name="close" size={18} />
      </button>
    </p>
  {/if}
</div>

<style>
  .place {
    display: flex;
    justify-content: center;
    padding: 0 16px;
  }
  p {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: flex-end;
    gap: 4px 8px;
    margin: 2px 0 6px;
    padding: 6px 6px 6px 18px;
    border-radius: 18px;
    background: var(--raised);
    box-shadow: inset 0 0 0 1px var(--alarm);
    font-size: 0.9375rem;
    font-weight: 500;
    line-height: 1.35;
  }
  span {
    flex: 1 1 220px;
  }
  .button {
    min-height: 40px;
  }
</style>
