<script lang="ts">
  import { onDestroy } from "svelte";
  import { usePage, useRoomPart } from "../state/context";
  import Icon, { type IconName } from "../ui/Icon.svelte";
  import { shortcutFor } from "../ui/shortcuts";

  const { language, preferences } = usePage();
  const roster = $derived.by(useRoomPart("roster"));
  const permissions = $derived.by(useRoomPart("permissions"));
  const voice = $derived.by(useRoomPart("voice"));
  const t = $derived(language.t.controls);

  const pushMode = $derived(preferences.talkMode === "push" && voice.hasMicrophone && !voice.talkKeyMuted);
  const silent = $derived(voice.muted || !voice.hasMicrophone || roster.listener);
  // On touch devices, the button itself is the push-to-talk control.
  const byTouch = matchMedia("(hover: none)").matches;
  const appearance = $derived.by((): { icon: IconName; label: string; shown: string } => {
    if (roster.listener) return { icon: "ear", label: t.listenerHint, shown: t.listening };
    if (permissions.whySilenced) return { icon: "microphone-off", label: permissions.whySilenced, shown: t.unmute };
    if (!voice.hasMicrophone) return { icon: "microphone-off", label: t.microphoneOn, shown: t.unmute };
    const hint = byTouch ? t.pushToTalk : voice.hint;
    if (pushMode)
      return { icon: silent ? "microphone-off" : "microphone", label: hint, shown: silent ? hint : t.talking };
    if (preferences.talkMode === "toggle" && silent && !byTouch)
      return { icon: "microphone-off", label: hint, shown: hint };
    return silent
      ? { icon: "microphone-off", label: t.unmute, shown: t.unmute }
      : { icon: "microphone", label: t.mute, shown: t.mute };
  });
  /** Every label that the button can show. It is sized for all of them to avoid layout shifts. */
  const words = $derived.by(() => {
    if (roster.listener) return [t.listening];
    if (pushMode) return [byTouch ? t.pushToTalk : voice.hint, t.talking];
    return [t.unmute, t.mute, ...(preferences.talkMode === "toggle" && !byTouch ? [voice.hint] : [])];
  });

  // In push-to-talk mode, holding the button talks and a click does nothing else.
  let held: typeof voice | undefined;
  // The release would not reach a button that is gone, or has lost the focus.
  onDestroy(cut);
  function press(event: PointerEvent | KeyboardEvent) {
    if (!pushMode || roster.listener) return;
    if (event instanceof KeyboardEvent && (event.repeat || (event.key !== " " && event.key !== "Enter"))) return;
    if (event instanceof PointerEvent && event.button !== 0) return;
    held = voice;
    voice.pushStart();
    event.preventDefault();
    event.stopPropagation();
  }
  function release() {
    held?.pushRelease();
    held = undefined;
  }
  function cut() {
    held?.pushEnd();
    held = undefined;
  }
  function click() {
    if (roster.listener || !pushMode || (!voice.muted && !voice.pushing)) void voice.toggleMuted();
  }
</script>

<button
  type="button"
  class:silent
  class:listening={roster.listener}
  class:pushing={voice.pushing}
  data-testid="mute"
  aria-pressed={silent}
  aria-disabled={roster.self.serverMuted || undefined}
  aria-keyshortcuts={shortcutFor("mute").aria}
  title={pushMode ? appearance.label : `${appearance.label} (${shortcutFor("mute").text})`}
  aria-label={appearance.label}
  onpointerdown={press}
  onpointerup={release}
  onpointercancel={cut}
  onpointerleave={cut}
  onkeydown={press}
  onkeyup={release}
  onblur={cut}
  onclick={click}
  oncontextmenu={(event) => pushMode && event.preventDefault()}
>
  <Icon name={appearance.icon} size={24} />
  <span class="words">
    {appearance.shown}{#each words as word (word)}<span data-word={word}></span>{/each}
  </span>
</button>

<style>
  button {
    display: inline-flex;
    align-items: center;
    justify-content: center;
    gap: 10px;
    min-width: 138px;
    height: 52px;
    padding: 0 22px 0 18px;
    border-radius: 999px;
    font-family: var(--display);
    font-weight: 700;
    font-size: 1.0625rem;
    line-height: 1.15;
    /* Green is live and red is muted, as in other conferencing apps. */
    background: var(--moss);
    color: var(--surface);
    user-select: none;
    touch-action: manipulation;
    transition:
      background-color 0.15s,
      color 0.15s,
      transform 0.15s var(--ease),
      box-shadow 0.2s;
  }
  button:hover {
    background: color-mix(in oklab, var(--moss), var(--ink) 12%);
  }
  button:active {
    transform: scale(0.97);
  }
  .words {
    display: grid;
    text-align: center;
  }
  /* Reserves each label's width without adding height. */
  [data-word]::after {
    content: attr(data-word);
    display: block;
    height: 0;
    visibility: hidden;
    overflow: hidden;
  }
  .silent {
    background: var(--paper-deep);
    color: var(--ink);
    box-shadow: inset 0 0 0 1.5px var(--line-strong);
  }
  .silent:not(.listening) :global(svg) {
    color: var(--alarm);
  }
  [aria-disabled] {
    opacity: 0.6;
  }
  .silent:hover {
    background: color-mix(in oklab, var(--paper-deep), var(--ink) 8%);
  }
  .pushing {
    box-shadow: 0 0 0 5px color-mix(in srgb, var(--moss) 35%, transparent);
  }
  @container page (max-width: 780px) {
    button {
      min-width: 0;
      padding: 0 14px 0 12px;
    }
  }
  @container page (max-width: 520px) {
    button {
      min-width: 62px;
      height: 48px;
      padding: 0;
    }
  }
  @container page (max-width: 600px) {
    .words {
      display: none;
    }
  }
  /* On landscape phones this leaves space for the voice whisper prompt beside the controls. */
  @media (max-height: 480px) {
    button {
      min-width: 62px;
      padding: 0;
    }
    .words {
      display: none;
    }
  }
</style>
