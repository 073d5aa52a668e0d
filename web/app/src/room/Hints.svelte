<script lang="ts">
  import { fly } from "svelte/transition";
  import { usePage, useRoomPart } from "../state/context";
  import Icon from "../ui/Icon.svelte";
  import { shortcutFor } from "../ui/shortcuts";

  const { language, microphone, preferences } = usePage();
  const roster = $derived.by(useRoomPart("roster"));
  const permissions = $derived.by(useRoomPart("permissions"));
  const speakingPermission = $derived.by(useRoomPart("speakingPermission"));
  const voice = $derived.by(useRoomPart("voice"));
  const t = $derived(language.t.controls);

  const speechLevel = 0.16;
  const sampleMs = 100;
  const minSpeechMs = 700;
  const hintDurationMs = 5000;
  const cooldownMs = 20_000;

  const trouble = $derived(voice.hasMicrophone || roster.listener ? null : microphone.error);
  const why = $derived(
    trouble === "denied" ? t.microphoneBlocked : trouble === "none" ? t.microphoneMissing : t.microphoneFailed,
  );

  /** Prompts a promoted listener until they unmute or dismiss it. */
  const asked = $derived(speakingPermission.maySpeakNow && !roster.listener);
  $effect(() => {
    if (!voice.muted) speakingPermission.maySpeakNow = false;
  });

  let shown = $state(false);
  const listening = $derived(
    voice.muted &&
      voice.hasMicrophone &&
      !roster.listener &&
      !roster.self.serverMuted &&
      !voice.deafened &&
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

<div class="place" role="status">
  {#if permissions.whySilenced}
    <p class="plain" data-testid="server-muted" transition:fly={{ y: 8, duration: 180 }}>{permissions.whySilenced}</p>
  {:else if voice.remote && voice.pushing}
    <p class="plain" data-testid="remote-talking" transition:fly={{ y: 8, duration: 180 }}>
      {language.t.input.remoteTalking}
    </p>
  {:else if asked}
    <p data-testid="may-speak" transition:fly={{ y: 8, duration: 180 }}>
      {language.t.voice.maySpeak}
      {#if preferences.talkMode === "push" && voice.hasMicrophone}{voice.hint}
      {:else}<button type="button" data-testid="speak-now" onclick={() => voice.toggleMuted()}>
          {t.unmute} <kbd>{shortcutFor("mute").text}</kbd>
        </button>{/if}
      <button
        type="button"
        class="close"
        data-testid="speak-later"
        title={language.t.voice.notNow}
        aria-label={language.t.voice.notNow}
        onclick={() => (speakingPermission.maySpeakNow = false)}
      >
        <Icon name="close" size={18} />
      </button>
    </p>
  {:else if shown}
    <p data-testid="talking-while-muted" transition:fly={{ y: 8, duration: 180 }}>
      {t.talkingWhileMuted}
      <button type="button" onclick={() => voice.toggleMuted()}>
        {t.unmute} <kbd>{shortcutFor("mute").text}</kbd>
      </button>
    </p>
  {:else if trouble}
    <p data-testid="without-microphone" transition:fly={{ y: 8, duration: 180 }}>
      {why} <button type="button" onclick={() => voice.toggleMuted()}>{t.microphoneOn}</button>
    </p>
  {:else if preferences.music && voice.hasMicrophone && !voice.muted}
    <p class="calm" data-testid="music-on" transition:fly={{ y: 8, duration: 180 }}>
      {language.t.music.on}
      <button type="button" data-testid="stop-music" onclick={() => voice.stopMusic()}>{language.t.music.stop}</button>
    </p>
  {:else if voice.deafened}
    <p class="calm" transition:fly={{ y: 8, duration: 180 }}>
      {t.deafened}
      <button type="button" onclick={() => voice.toggleDeafened()}>
        {t.undeafen} <kbd>{shortcutFor("deafen").text}</kbd>
      </button>
    </p>
  {/if}
</div>

<style>
  .place {
    display: grid;
    justify-items: center;
    pointer-events: none;
  }
  p {
    grid-area: 1 / 1;
    display: flex;
    align-items: center;
    gap: 10px;
    padding: 6px 8px 6px 16px;
    border-radius: 999px;
    background: var(--ink);
    color: var(--paper);
    font-size: 0.9375rem;
    font-weight: 500;
    line-height: 1.3;
    pointer-events: auto;
    box-shadow: var(--shadow-high);
  }
  button {
    flex: none;
    display: inline-flex;
    align-items: center;
    gap: 8px;
    min-height: 36px;
    padding: 0 8px 0 12px;
    border-radius: 999px;
    font-weight: 700;
    background: color-mix(in srgb, var(--paper) 16%, transparent);
  }
  .plain {
    padding: 10px 18px;
    border-radius: 22px;
    text-align: center;
  }
  .close {
    padding: 0 9px;
  }
  kbd {
    border-color: color-mix(in srgb, var(--paper) 40%, transparent);
    background: none;
    color: inherit;
  }
  @media (hover: none) {
    kbd {
      display: none;
    }
    button {
      padding-right: 12px;
    }
  }
  @container page (max-width: 520px) {
    kbd {
      display: none;
    }
    button {
      padding-right: 12px;
    }
  }
</style>
