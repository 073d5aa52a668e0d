<script lang="ts">
  import LiveVideo from "./LiveVideo.svelte";
  import { usePage, useRoomPart } from "../state/context";
  import Icon from "./Icon.svelte";
  import { shortcutFor } from "./shortcuts";

  /** Mute and deafen, on a page that covers the joined room or call. */
  const { language, preferences, titles } = usePage();
  const roomInfo = $derived.by(useRoomPart("roomInfo"));
  const roster = $derived.by(useRoomPart("roster"));
  const transport = $derived.by(useRoomPart("transport"));
  const capture = $derived.by(useRoomPart("capture"));
  const voice = $derived.by(useRoomPart("voice"));
  const t = $derived(language.t);
  const silent = $derived(voice.muted || !voice.hasMicrophone || roster.listener);
  const pushMode = $derived(
    preferences.talkMode === "push" && voice.hasMicrophone && !voice.talkKeyMuted && !voice.deafened,
  );
  const label = $derived(silent ? t.controls.unmute : t.controls.mute);
  const hearing = $derived(voice.deafened ? t.controls.undeafen : t.controls.deafen);
  const warning = $derived.by(() => {
    if (transport.interruption === "connecting") return t.call.connecting;
    if (transport.interruption === "reconnecting") return t.tile.reconnecting;
    if (capture.recording) return t.recording.on;
    if (capture.broadcast) return t.broadcast.live;
    return capture.transcribing ? t.captions.transcribing : "";
  });

  /** The voice that the button holds open, which may be gone when the button is. */
  let held: typeof voice | undefined;
  function hold(event: PointerEvent & { currentTarget: HTMLElement }) {
    if (!pushMode || event.button !== 0) return;
    event.currentTarget.setPointerCapture(event.pointerId);
    (held = voice).pushStart();
  }
  function release() {
    held?.pushEnd();
    held = undefined;
  }
  $effect(() => release);
</script>

<div role="group" aria-label={t.home.talkingIn} data-testid="page-voice">
  <p>
    <span class="cut" class:warning>{warning || t.home.talkingIn}</span>
    <strong class="cut">
      {roomInfo.inGroupCall ? language.t.call.group : roomInfo.inCall ? roomInfo.peerName : titles.of(roomInfo.name)}
    </strong>
  </p>
  <button
    type="button"
    class="icon-button mute"
    class:off={silent}
    data-testid="page-mute"
    data-muted={silent}
    title={pushMode ? voice.hint : `${label} (${shortcutFor("mute").text})`}
    aria-label={pushMode ? voice.hint : label}
    onpointerdown={hold}
    onlostpointercapture={release}
    oncontextmenu={(event) => pushMode && event.preventDefault()}
    onclick={({ detail }) => (!pushMode || detail === 0) && voice.toggleMuted()}
  >
    <Icon name={silent ? "microphone-off" : "microphone"} size={21} />
  </button>
  <button
    type="button"
    class="icon-button"
    class:off={voice.deafened}
    data-testid="page-deafen"
    title={hearing}
    aria-label={hearing}
    onclick={() => voice.toggleDeafened()}
  >
    <Icon name={voice.deafened ? "headphones-off" : "headphones"} size={21} />
  </button>
  <LiveVideo />
</div>

<style>
  div {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 4px;
    padding: 8px 8px 8px 14px;
    border-radius: var(--radius);
    background: var(--surface);
    box-shadow: inset 0 0 0 1px var(--line);
  }
  p {
    display: grid;
    flex: 1 1 0;
    min-width: 0;
    line-height: 1.3;
  }
  span {
    font-size: 0.8125rem;
    font-weight: 600;
    color: var(--moss);
  }
  .warning {
    color: var(--alarm);
  }
  button {
    flex: none;
    width: 44px;
    height: 44px;
  }
  .mute {
    touch-action: none;
  }
  button.off {
    background: var(--alarm-wash);
    color: var(--alarm);
  }
</style>
