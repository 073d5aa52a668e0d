<script lang="ts">
  import { fly } from "svelte/transition";
  import { usePage, useRoomPart, useRooms } from "../state/context";
  import Icon from "../ui/Icon.svelte";

  /** Shows who moved the user here, with a button to go back. */
  const { language, titles } = usePage();
  const rooms = useRooms();
  const roomInfo = $derived.by(useRoomPart("roomInfo"));
  const transport = $derived.by(useRoomPart("transport"));
  const capture = $derived.by(useRoomPart("capture"));
  const t = $derived(language.t.moves);
  const moved = $derived(
    rooms.moved?.room === roomInfo.name && transport.connection === "connected" ? rooms.moved : null,
  );
</script>

<div class="place">
  {#if moved}
    <p data-testid="brought" transition:fly={{ y: -10, duration: 220 }}>
      <span>
        {t.brought(moved.by, titles.of(moved.from))}
        {#if moved.screenStopped}{t.screenStopped}{/if}
        {#if capture.recording}<strong data-testid="brought-recorded">{language.t.lobby.recorded}</strong>{/if}
        {#if capture.broadcast}<strong>{language.t.broadcast.notice}</strong>{/if}
      </span>
      <button
        type="button"
        class="button"
        data-testid="go-back"
        disabled={rooms.joining}
        onclick={() => rooms.goBack()}
      >
        {t.back}
      </button>
      <button
        type="button"
        class="icon-button"
        data-testid="brought-close"
        title={language.t.app.close}
        aria-label={language.t.app.close}
        onclick={() => (rooms.moved = null)}
      >
        <Icon name="close" size={18} />
      </button>
    </p>
  {/if}
</div>

<style>
  /* An overlay, like the banner. */
  .place {
    position: relative;
    top: var(--notice-top, 0);
    z-index: var(--notice-layer, 1);
    display: flex;
    align-items: flex-start;
    justify-content: center;
    height: 0;
    padding: 0 16px;
    pointer-events: none;
  }
  p {
    display: flex;
    align-items: center;
    gap: 8px;
    margin-top: 2px;
    padding: 6px 6px 6px 18px;
    border-radius: 18px;
    background: var(--raised);
    box-shadow:
      inset 0 0 0 1px var(--line),
      var(--shadow);
    font-size: 0.9375rem;
    font-weight: 500;
    line-height: 1.35;
    pointer-events: auto;
  }
  strong {
    color: var(--alarm);
  }
  .button {
    flex: none;
    min-height: 40px;
    margin-left: 6px;
  }
  .icon-button {
    flex: none;
  }
</style>
