<script lang="ts">
  import { deviceWords } from "../i18n/device-words";
  import { usePage, useRoomPart } from "../state/context";
  import Icon from "../ui/Icon.svelte";
  import { shortcutFor } from "../ui/shortcuts";
  import Hint from "./Hint.svelte";

  /** Explains a lasting state of the user's audio. It takes space, and covers nothing. */
  const { devices, language, microphone, preferences } = usePage();
  const roster = $derived.by(useRoomPart("roster"));
  const permissions = $derived.by(useRoomPart("permissions"));
  const speakingPermission = $derived.by(useRoomPart("speakingPermission"));
  const voice = $derived.by(useRoomPart("voice"));
  const t = $derived(language.t.controls);

  const trouble = $derived(voice.hasMicrophone || roster.listener ? null : microphone.error);
  const why = $derived(
    trouble === "denied" ? t.microphoneBlocked : trouble === "none" ? t.microphoneMissing : t.microphoneFailed,
  );

  /** Prompts a promoted listener until they unmute or dismiss it. */
  const asked = $derived(speakingPermission.maySpeakNow && !roster.listener);
  $effect(() => {
    if (!voice.muted) speakingPermission.maySpeakNow = false;
  });

  function answerOffer(accepted: boolean) {
    const offer = accepted ? devices.offer : undefined;
    devices.offer = undefined;
    if (offer?.speaker) preferences.speaker = offer.speaker.id;
    if (offer?.microphone) void voice.useMicrophone(offer.microphone.id);
  }
</script>

<div role="status">
  {#if permissions.whySilenced}
    <Hint testid="server-muted">{permissions.whySilenced}</Hint>
  {:else if voice.talkKeyMuted}
    <Hint testid="talk-key-muted">
      {deviceWords(language.locale).talkKeyMuted}
      <button type="button" onclick={() => voice.toggleMuted()}>{t.unmute}</button>
    </Hint>
  {:else if asked}
    <Hint testid="may-speak">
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
    </Hint>
  {:else if trouble}
    <Hint testid="without-microphone">
      {why} <button type="button" onclick={() => voice.toggleMuted()}>{t.microphoneOn}</button>
    </Hint>
  {:else if devices.offer}
    {@const words = deviceWords(language.locale)}
    <Hint testid="device-offer">
      {words.offer((devices.offer.speaker ?? devices.offer.microphone)!.label)}
      <button type="button" data-testid="device-accept" onclick={() => answerOffer(true)}>{words.accept}</button>
      <button
        type="button"
        class="close"
        title={words.decline}
        aria-label={words.decline}
        onclick={() => answerOffer(false)}
      >
        <Icon name="close" size={18} />
      </button>
    </Hint>
  {:else if preferences.music && voice.hasMicrophone && !voice.muted}
    <Hint testid="music-on">
      {language.t.music.on}
      <button type="button" data-testid="stop-music" onclick={() => voice.stopMusic()}>{language.t.music.stop}</button>
    </Hint>
  {:else if voice.deafened}
    <Hint testid="deafened">
      {t.deafened}
      <button type="button" onclick={() => voice.toggleDeafened()}>
        {t.undeafen} <kbd>{shortcutFor("deafen").text}</kbd>
      </button>
    </Hint>
  {/if}
</div>

<style>
  /* An empty live region stays in the page, but adds no gap. */
  div:global(:not(:has(p))) {
    position: absolute;
  }
</style>
