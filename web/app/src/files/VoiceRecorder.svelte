<script lang="ts">
  import type { Upload } from "@hubbub/client";
  import { deviceWords } from "../i18n/device-words";
  import type { Chat } from "../state/room/chat.svelte";
  import type { TabsHold } from "../state/room/tabs.svelte";
  import { useCalls, useOptionalRoomPart, usePage, useRooms } from "../state/context";
  import { duration } from "../text/duration";
  import type { Tray } from "./uploads/tray.svelte";
  import Icon from "../ui/Icon.svelte";
  import AudioPlayer from "./AudioPlayer.svelte";
  import { Recorder } from "./recorder.svelte";
  import Waveform from "./Waveform.svelte";

  interface Props {
    chat: Chat;
    tray: Tray;
    /** True while it replaces the text field. */
    busy: boolean;
    /** Sends to the composer's current recipient. */
    onsend: (upload: Upload) => void;
    onsent: () => void;
  }
  /**
   * A hold-to-record button. Sliding left discards; sliding up or tapping locks the recording. The result can be
   * reviewed, then sent with the same button.
   */
  let { chat, tray, busy = $bindable(), onsend, onsent }: Props = $props();
  const { dialog, language, microphone, toasts } = usePage();
  const { tabs } = useRooms();
  const calls = useCalls();
  const voice = useOptionalRoomPart("voice");
  const whispers = useOptionalRoomPart("whispers");
  const t = $derived(language.t.files);

  function holdBack(): TabsHold {
    const own = voice();
    const wasInVoice = inVoice;
    const releaseOwn = own?.holdBack();
    const { confirmed, release, interrupt } = tabs.holdOthers();
    void confirmed.then((muted) => {
      if (muted) return;
      held = null;
      toasts.show(t.otherTabUnmuted);
    });
    return {
      confirmed,
      release: () => {
        releaseOwn?.();
        release();
      },
      interrupt: () => {
        own?.silence();
        releaseOwn?.();
        interrupt();
        if (wasInVoice) toasts.show(deviceWords(language.locale).recordingInterrupted);
      },
    };
  }

  const recorder = new Recorder({
    microphone,
    holdBack,
    isShared: () => calls.busy || voice()?.hasMicrophone === true,
  });
  // A recording can finish after the composer is destroyed, and must stay with its conversation.
  // svelte-ignore state_referenced_locally -- remounted for each tray
  const into = tray;
  recorder.onfinished = (recorded) => (into.recorded = recorded);
  // Navigating away ends the recording and keeps it.
  $effect(() => () => recorder.interrupt());
  // Do not record calls or voice whispers.
  $effect(() => {
    if (calls.busy || calls.incoming.length > 0 || whispers()?.held) recorder.interrupt();
  });

  const recording = $derived(recorder.state !== "idle");
  const recorded = $derived(tray.recorded);
  $effect(() => {
    busy = recording || recorded !== null;
  });
  // A ringing call opens the microphone as soon as it is answered, and would carry the message.
  const blocked = $derived(calls.busy && !busy);
  const inVoice = $derived(voice() !== undefined || tabs.otherRoom !== undefined);
  let discarded = $state(false);
  /** The screen reader announcement. */
  const announcement = $derived.by(() => {
    if (discarded) return t.thrownAway;
    if (recorder.state === "recording") return inVoice ? t.recordingUnheard : t.recording;
    return recorded ? t.recordingDone : "";
  });

  /** Slide distances in CSS pixels to discard and to lock. */
  const away = 110;
  const up = 64;
  /** A shorter press counts as a tap. */
  const tapMs = 350;

  let held = $state.raw<{ x: number; y: number; at: number } | null>(null);
  let moved = $state.raw({ x: 0, y: 0 });
  /** Set to ignore the click that follows a handled press. */
  let ignoreClick = false;

  async function begin() {
    discarded = false;
    chat.files.player.pause();
    if (!(await recorder.begin()) && microphone.error) {
      held = null;
      dialog.open = "microphone";
    }
  }
  function throwAway() {
    held = null;
    recorder.cancel();
    tray.discardRecorded();
    discarded = true;
  }
  function send() {
    chat.files.player.stop();
    const upload = tray.takeRecorded(chat.fileApi);
    if (upload) onsend(upload);
    onsent();
  }

  function ondown(event: PointerEvent) {
    ignoreClick = false;
    if (event.button !== 0 || recording || recorded || blocked) return;
    ignoreClick = true;
    held = { x: event.clientX, y: event.clientY, at: event.timeStamp };
    moved = { x: 0, y: 0 };
    void begin();
  }
  function onmove(event: PointerEvent) {
    if (!held) return;
    moved = { x: Math.min(0, event.clientX - held.x), y: Math.min(0, event.clientY - held.y) };
    if (moved.x < -away) throwAway();
    else if (moved.y < -up) held = null;
  }
  function onup(event: PointerEvent) {
    if (!held) return;
    const tapped = event.timeStamp - held.at < tapMs || recorder.state === "opening";
    held = null;
    if (!tapped) recorder.finish();
  }
  // Handles a click, keyboard activation or assistive technology.
  function onclick() {
    if (ignoreClick) return void (ignoreClick = false);
    if (recorded) send();
    else if (recording) recorder.finish();
    else void begin();
  }
  function onkeydown(event: KeyboardEvent) {
    if (event.key !== "Escape" || !busy) return;
    event.stopPropagation();
    throwAway();
  }

  const label = $derived(recorded ? t.sendVoice : recording ? t.finish : t.record);
</script>

<svelte:window onpointermove={onmove} onpointerup={onup} onpointercancel={() => (held = null)} />

{#if busy}
  <!-- svelte-ignore a11y_no_static_element_interactions -- its buttons have the keys -->
  <div class="bar" data-testid="recording" data-state={recorded ? "review" : recorder.state} {onkeydown}>
    {#if !held}
      <button
        type="button"
        class="away"
        data-testid="recording-cancel"
        title={t.throwAway}
        aria-label={t.throwAway}
        onclick={throwAway}
      >
        <Icon name="bin" size={20} />
      </button>
    {/if}
    {#if recorded}
      <AudioPlayer
        player={chat.files.player}
        sound={{ key: recorded.url, url: recorded.url, duration: recorded.duration }}
        levels={[...recorded.waveform].map((level) => level / Math.max(32, ...recorded.waveform))}
      />
    {:else}
      <span class="dot"></span>
      <span class="time">{duration(recorder.elapsed)}</span>
      {#if held}<span class="hint" style:transform="translateX({moved.x / 2}px)" style:opacity={1 + moved.x / away}>
          <Icon name="back" size={16} />
          {t.slideToCancel}
        </span>
      {:else}<span class="wave"><Waveform levels={recorder.levels.slice(-60)} progress={1} /></span>{/if}
    {/if}
  </div>
{/if}

<button
  type="button"
  class="record"
  class:recording
  class:held
  class:full={busy}
  style:transform={held ? `translate(${moved.x}px, ${moved.y}px) scale(1.3)` : undefined}
  data-testid="record"
  title={busy ? label : t.recordHint}
  aria-label={label}
  disabled={blocked}
  onpointerdown={ondown}
  {onclick}
  {onkeydown}
  oncontextmenu={(event) => event.preventDefault()}
>
  <Icon name={recorded ? "send" : recording && !held ? "check" : "waveform"} size={recorded ? 20 : 22} />
</button>
{#if held && recording}<span class="lock" aria-hidden="true">
    <Icon name="up" size={16} />
    <Icon name="lock" size={18} />
  </span>{/if}
{#if recorder.state === "recording" && inVoice}<p class="unheard">{t.recordingUnheard}</p>{/if}
<p class="unseen" role="status">{announcement}</p>

<style>
  .bar {
    grid-column: 1 / 4;
    display: flex;
    align-items: center;
    gap: 10px;
    min-width: 0;
    min-height: 46px;
    padding: 0 6px 0 14px;
  }
  .bar > :global(.playing) {
    --waveform-width: 0px;
    flex: 1;
  }
  .away {
    display: grid;
    flex: none;
    place-items: center;
    width: 38px;
    height: 38px;
    margin-left: -9px;
    border-radius: 999px;
    color: var(--ink-soft);
  }
  .away:hover {
    color: var(--alarm);
  }
  .dot {
    flex: none;
    width: 10px;
    height: 10px;
    border-radius: 999px;
    background: var(--alarm);
    animation: blink 1.4s infinite;
  }
  .time {
    font-weight: 600;
    font-variant-numeric: tabular-nums;
  }
  .wave {
    flex: 1;
    min-width: 0;
  }
  .hint {
    display: flex;
    flex: 1;
    align-items: center;
    justify-content: center;
    gap: 4px;
    overflow: hidden;
    white-space: nowrap;
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
  .record {
    grid-column: 4;
    display: grid;
    place-items: center;
    width: 38px;
    height: 38px;
    margin: 4px;
    border-radius: 999px;
    color: var(--ink-soft);
    touch-action: none;
    user-select: none;
    -webkit-user-select: none;
    -webkit-touch-callout: none;
    transition: background-color 0.15s;
  }
  .record:hover {
    color: var(--ember);
  }
  .full,
  .full:hover {
    background: var(--ember);
    color: var(--ember-ink);
  }
  .held {
    z-index: 2;
  }
  .lock {
    position: absolute;
    right: max(18px, (100cqw - 830px) / 2 + 4px);
    bottom: 84px;
    display: grid;
    justify-items: center;
    width: 38px;
    padding: 8px 0 10px;
    border-radius: 999px;
    background: var(--raised);
    box-shadow:
      inset 0 0 0 1px var(--line),
      var(--shadow);
    color: var(--ink-soft);
  }
  .unheard {
    grid-column: 1 / -1;
    padding: 0 16px 8px;
    font-size: 0.8125rem;
    color: var(--ink-soft);
  }
  @keyframes blink {
    50% {
      opacity: 0.25;
    }
  }
</style>
