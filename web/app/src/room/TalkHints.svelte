<script lang="ts">
  import { usePage, useRoomPart } from "../state/context";
  import { shortcutFor } from "../ui/shortcuts";
  import Hint from "./Hint.svelte";

  /** Hints that come and go with the user's speech. Like toasts they take no space, so that the stage stays still. */
  const { language, preferences } = usePage();
  const roster = $derived.by(useRoomPart("roster"));
  const speakingPermission = $derived.by(useRoomPart("speakingPermission"));
  const voice = $derived.by(useRoomPart("voice"));
  const whispers = $derived.by(useRoomPart("whispers"));
  const t = $derived(language.t.controls);

  const speechLevel = 0.16;
  const sampleMs = 200;
  const minSpeechMs = 700;
  const hintDurationMs = 5000;
  const cooldownMs = 20_000;

  let shown = $state(false);
  /** Nobody sees the hint in a hidden page. */
  let visibility = $state(document.visibilityState);
  const listening = $derived(
    visibility === "visible" &&
      voice.muted &&
      !voice.heldBack &&
      !whispers.held &&
      voice.hasMicrophone &&
      !roster.listener &&
      !roster.self.serverMuted &&
      !voice.deafened &&
      !speakingPermission.maySpeakNow &&
      preferences.talkMode === "open",
  );

  // Detects talking while muted. Speech is bursty, so loud samples add up and quiet ones decay slowly.
  $effect(() => {
    if (!listening) {
      shown = false;
      return;
    }
    let loudFor = 0;
    let quietUntil = 0;
    const timer = setInterval(() => {
      const now = performance.now();
      loudFor = Math.max(0, loudFor + (voice.microphoneLevel > speechLevel ? sampleMs : -sampleMs / 4));
      if (loudFor >= minSpeechMs && now > quietUntil) {
        shown = true;
        quietUntil = now + cooldownMs;
        loudFor = 0;
        setTimeout(() => (shown = false), hintDurationMs);
      }
    }, sampleMs);
    return () => clearInterval(timer);
  });
</script>

<svelte:document bind:visibilityState={visibility} />

<div role="status">
  {#if voice.remote && voice.pushing}
    <Hint testid="remote-talking">{language.t.input.remoteTalking}</Hint>
  {:else if shown}
    <Hint testid="talking-while-muted">
      {t.talkingWhileMuted}
      <button type="button" onclick={() => voice.toggleMuted()}>
        {t.unmute} <kbd>{shortcutFor("mute").text}</kbd>
      </button>
    </Hint>
  {/if}
</div>
