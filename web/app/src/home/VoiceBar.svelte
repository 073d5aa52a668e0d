<script lang="ts">
  import { groupChatName } from "../calls/group-chat-name";
  import { useCalls, useHome, usePage, usePeople, useRoomPart, useRooms } from "../state/context";
  import EncryptionProblem from "../room/EncryptionProblem.svelte";
  import LiveVideo from "../ui/LiveVideo.svelte";
  import VoiceWhisperBar from "../room/VoiceWhisperBar.svelte";
  import Icon from "../ui/Icon.svelte";
  import { shortcutFor } from "../ui/shortcuts";

  /** Controls for the joined room or the call while the user views something else. */
  const { language, titles } = usePage();
  const people = usePeople();
  const home = useHome();
  const rooms = useRooms();
  const calls = useCalls();
  const roomInfo = $derived.by(useRoomPart("roomInfo"));
  const roster = $derived.by(useRoomPart("roster"));
  const transport = $derived.by(useRoomPart("transport"));
  const voice = $derived.by(useRoomPart("voice"));
  const rings = $derived.by(useRoomPart("rings"));
  const capture = $derived.by(useRoomPart("capture"));
  const call = $derived(roomInfo.inCall ? calls.current : null);
  const place = $derived.by(() => {
    if (roomInfo.inGroupCall) return groupChatName(home, call?.group?.conversation) ?? language.t.call.group;
    return call ? people.label(call.person) : titles.of(roomInfo.name);
  });
  const t = $derived(language.t.controls);
  const silent = $derived(voice.muted || !voice.hasMicrophone || roster.listener);
  const encryption = $derived(roomInfo.encryption.state);
  /** Nothing is sent, or a call is sent unencrypted. */
  const warns = $derived(encryption === "failed" || (roomInfo.inCall && encryption === "off"));
  const connected = $derived(roomInfo.settings?.textOnly ? language.t.organize.textOnly : language.t.home.talkingIn);
  const away = $derived.by(() => {
    if (transport.interruption === "connecting") return language.t.home.joining;
    return transport.interruption === "reconnecting" ? language.t.tile.reconnecting : "";
  });
  const label = $derived(silent ? t.unmute : t.mute);
  const leave = $derived(call ? language.t.call.hangUp : t.leave);
  const hearing = $derived(voice.deafened ? t.undeafen : t.deafen);
</script>

<section
  aria-label={language.t.home.talkingIn}
  data-testid="voice-bar"
  data-room={roomInfo.name}
  data-state={transport.connection}
>
  <button
    type="button"
    class="where"
    data-testid="voice-room"
    onclick={() => (call ? home.showCall() : home.show({ kind: "room", room: roomInfo.name }))}
  >
    <span class="lamp" class:silent={silent || encryption === "failed"} class:away>
      <span {@attach roster.isSpeaking(roster.self) && rings.attach(roster.self.id)}></span>
    </span>
    <span class="words">
      <span class="label cut" class:recorded={warns || capture.recording || capture.broadcast || capture.transcribing}>
        {away
          ? away
          : warns
            ? language.t.encryption.short[encryption]
            : capture.recording
              ? `● ${language.t.recording.on}`
              : capture.broadcast
                ? `● ${language.t.broadcast.live}`
                : capture.transcribing
                  ? `● ${language.t.captions.transcribing}`
                  : voice.remote && voice.pushing
                    ? language.t.input.remoteTalking
                    : voice.afterAbsence
                      ? language.t.banner.absenceShort
                      : connected}
      </span>
      <strong class="cut">{place}</strong>
    </span>
  </button>
  <div class="controls">
    <button
      type="button"
      class:on={!silent}
      data-testid="voice-mute"
      aria-pressed={silent}
      title="{label} ({shortcutFor('mute').text})"
      aria-label={label}
      onclick={() => voice.toggleMuted()}
    >
      <Icon name={silent ? "microphone-off" : "microphone"} size={21} />
    </button>
    <button
      type="button"
      class:off={voice.deafened}
      data-testid="voice-deafen"
      aria-pressed={voice.deafened}
      title={hearing}
      aria-label={hearing}
      onclick={() => voice.toggleDeafened()}
    >
      <Icon name={voice.deafened ? "headphones-off" : "headphones"} size={21} />
    </button>
    <button
      type="button"
      class="leave"
      data-testid="voice-leave"
      title={leave}
      aria-label={leave}
      onclick={() => (call ? calls.hangUp() : rooms.requestLeave())}
    >
      <Icon name={call ? "phone-off" : "leave"} size={21} />
    </button>
  </div>
  {#if !home.inVoiceRoom && !home.callShown}
    {#if encryption === "failed"}<p class="problem" data-testid="voice-problem"><EncryptionProblem /></p>{/if}
    <LiveVideo />
    <VoiceWhisperBar />
  {/if}
</section>

<style>
  section {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 6px 2px;
    padding: 4px 4px 4px 10px;
    border-radius: 18px;
    background: var(--ember-wash);
  }
  .where {
    flex: 1 0 100px;
    display: flex;
    align-items: center;
    gap: 7px;
    min-width: 0;
    min-height: 44px;
    text-align: left;
  }
  .problem {
    display: grid;
    flex: 1 0 100%;
    gap: 6px;
    padding: 0 6px 6px 0;
    font-size: 0.875rem;
  }
  .problem :global(button) {
    white-space: normal;
  }
  .words .recorded {
    color: var(--alarm);
  }
  .lamp {
    flex: none;
    width: 12px;
    height: 12px;
    border-radius: 50%;
    background: var(--ember-bright);
  }
  /* Follows the user's audio level. */
  .lamp span {
    display: block;
    height: 100%;
    border-radius: inherit;
    box-shadow: 0 0 10px 3px var(--halo);
    opacity: 0;
  }
  .silent,
  .away {
    background: var(--line-strong);
  }
  .words {
    display: grid;
    min-width: 0;
    line-height: 1.3;
  }
  .label {
    font-size: 0.75rem;
    color: var(--ink-soft);
  }
  .controls {
    display: flex;
    flex: 0 1 auto;
  }
  .controls button {
    display: grid;
    place-items: center;
    width: 32px;
    height: 40px;
    border-radius: 999px;
    transition: background-color 0.15s;
  }
  @media (hover: none) {
    .controls button {
      width: 46px;
      height: 46px;
    }
  }
  .controls button:hover {
    background: color-mix(in srgb, var(--ink) 9%, transparent);
  }
  .on {
    color: var(--moss);
  }
  .off {
    color: var(--alarm);
  }
  .controls .leave {
    color: var(--alarm);
  }
</style>
