<script lang="ts">
  import { useCalls, useHome, usePage, useRooms } from "../state/context";
  import type { Session } from "../state/room/session.svelte";
  import VoiceWhisperBar from "../room/VoiceWhisperBar.svelte";
  import Icon from "../ui/Icon.svelte";
  import { shortcutFor } from "../ui/shortcuts";

  /** Controls for the joined room or the call while the user views something else. */
  let { session }: { session: Session } = $props();
  const { language, titles } = usePage();
  const home = useHome();
  const rooms = useRooms();
  const calls = useCalls();
  const call = $derived(session.inCall ? calls.current : null);
  const t = $derived(language.t.controls);
  const silent = $derived(session.voice.muted || !session.voice.hasMicrophone || session.listener);
  const label = $derived(silent ? t.unmute : t.mute);
  const leave = $derived(call ? language.t.call.hangUp : t.leave);
  const hearing = $derived(session.voice.deafened ? t.undeafen : t.deafen);
</script>

<section aria-label={language.t.home.talkingIn} data-testid="voice-bar" data-room={session.name} data-state={session.connection}>
  <button type="button" class="where" data-testid="voice-room" onclick={() => (call ? home.showCall() : home.show({ kind: "room", room: session.name }))}>
    <span class="lamp" class:silent class:away={session.connection === "reconnecting"}><span {@attach session.isSpeaking(session.self) && session.rings.attach(session.self.id)}></span></span>
    <span class="words">
      <span class="label cut" class:recorded={session.recording || session.broadcast || session.transcribing}>{session.connection === "reconnecting" ? language.t.tile.reconnecting : session.recording ? `● ${language.t.recording.on}` : session.broadcast ? `● ${language.t.broadcast.live}` : session.transcribing ? `● ${language.t.captions.transcribing}` : session.voice.remote && session.voice.pushing ? language.t.input.remoteTalking : language.t.home.talkingIn}</span>
      <strong class="cut">{call ? call.person.name : titles.of(session.name)}</strong>
    </span>
  </button>
  <div class="controls">
    <button type="button" class:on={!silent} data-testid="voice-mute" aria-pressed={silent} title="{label} ({shortcutFor("mute").text})" aria-label={label} onclick={() => session.voice.toggleMuted()}>
      <Icon name={silent ? "microphone-off" : "microphone"} size={21} />
    </button>
    <button type="button" class:off={session.voice.deafened} data-testid="voice-deafen" aria-pressed={session.voice.deafened} title={hearing} aria-label={hearing} onclick={() => session.voice.toggleDeafened()}>
      <Icon name={session.voice.deafened ? "headphones-off" : "headphones"} size={21} />
    </button>
    <button type="button" class="leave" data-testid="voice-leave" title={leave} aria-label={leave} onclick={() => (call ? calls.hangUp() : rooms.requestLeave())}><Icon name={call ? "phone-off" : "leave"} size={21} /></button>
  </div>
  {#if !home.inVoiceRoom && !home.callShown}<VoiceWhisperBar {session} />{/if}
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
  .words .recorded {
    color: var(--alarm);
  }
  .lamp {
    flex: none;
    width: 12px;
    height: 14px;
    border-radius: var(--arch);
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
