<script lang="ts">
  import { fly } from "svelte/transition";
  import { deviceWords } from "../i18n/device-words";
  import { usePage, usePeople, useRoomPart } from "../state/context";
  import { openConnectionTest } from "../state/app/global-dialogs.svelte";
  import EncryptionProblem from "./EncryptionProblem.svelte";

  const { language, microphone, camera } = usePage();
  const roomInfo = $derived.by(useRoomPart("roomInfo"));
  const transport = $derived.by(useRoomPart("transport"));
  const voice = $derived.by(useRoomPart("voice"));
  const video = $derived.by(useRoomPart("video"));
  const people = usePeople();
  const t = $derived(language.t.banner);

  /** A device that the user has turned on but the system has muted. */
  const silenced = $derived(
    microphone.silenced && voice.hasMicrophone && !voice.muted
      ? "microphone"
      : camera.silenced && video.camera
        ? "camera"
        : null,
  );
  let knowsOfNoVideo = $state(false);
  /** The IDs of the participants of whom the user knows that they get no video. */
  let knownUnreached = $state.raw<readonly string[]>([]);
  const unreached = $derived(video.unreached.filter(({ id }) => !knownUnreached.includes(id)));
  const maxNames = 3;
  let knowsOfEcho = $state(false);
  // Firefox removes next to none of that echo (`make measure WHAT=delay CASES=echo-websocket IN_FIREFOX=viewer`).
  const mayEcho = $derived(transport.webSocketVoice === "active" && navigator.userAgent.includes("Firefox/"));
  const kind = $derived.by(() => {
    if (transport.connection === "reconnecting" || transport.connection === "connecting") return "reconnecting";
    if (roomInfo.encryption.state === "failed") return "encryption";
    if (roomInfo.hasLostLock) return "unlocked";
    if (transport.playbackBlocked) return "playback";
    if (transport.mediaProblem) return "media";
    if (silenced) return "silenced";
    if (voice.afterAbsence) return "absence";
    if (video.isMissed && !knowsOfNoVideo) return "no-video";
    if (unreached.length > 0) return "unreached";
    return mayEcho && voice.hasMicrophone && !knowsOfEcho ? "echo" : null;
  });
  const mediaText = $derived.by(() => {
    if (transport.mediaProblem === "unsupported") return t.mediaUnsupported;
    if (transport.mediaProblem !== "blocked") return t.media;
    return transport.webSocketVoice === "unsupported" ? deviceWords(language.locale).noFallback : t.mediaBlocked;
  });

  let now = $state(Date.now());
  $effect(() => {
    if (kind !== "reconnecting") return;
    const timer = setInterval(() => (now = Date.now()), 500);
    return () => clearInterval(timer);
  });
  const seconds = $derived(transport.retryAt ? Math.ceil((transport.retryAt - now) / 1000) : 0);
</script>

<div class="place">
  {#if kind}
    <div class="banner {kind}" data-testid="banner" data-kind={kind} transition:fly={{ y: -10, duration: 220 }}>
      {#if kind === "reconnecting"}
        <span class="pulse"></span>
        {seconds > 1 ? t.retryIn(seconds) : t.reconnecting}
      {:else if kind === "encryption"}
        <EncryptionProblem />
      {:else if kind === "playback"}
        {t.playback}
        <button
          type="button"
          class="button primary"
          data-testid="resume-playback"
          onclick={() => transport.resumePlayback()}
        >
          {t.resume}
        </button>
      {:else if silenced && kind === "silenced"}
        {t[silenced]}
        <button
          type="button"
          class="button primary"
          data-testid="reopen-{silenced}"
          onclick={() => ({ microphone, camera })[silenced].reopen()}
        >
          {t.reopen}
        </button>
      {:else if kind === "unlocked"}
        <span role="alert">{deviceWords(language.locale).lostLock}</span>
        <button type="button" class="button" onclick={() => (roomInfo.hasLostLock = false)}>{t.gotIt}</button>
      {:else if kind === "absence"}
        <span role="status">{t.absence}</span>
        <button type="button" class="button" onclick={() => voice.dismissAbsence()}>{t.gotIt}</button>
      {:else if kind === "no-video"}
        <span role="status">{deviceWords(language.locale).noVideo}</span>
        <button type="button" class="button" onclick={() => (knowsOfNoVideo = true)}>{t.gotIt}</button>
      {:else if kind === "unreached"}
        {@const names = unreached.slice(0, maxNames).map((person) => people.label(person))}
        <span role="status">
          {deviceWords(language.locale).unreached(language.series(names), unreached.length - names.length)}
        </span>
        <button type="button" class="button" onclick={() => (knownUnreached = video.unreached.map(({ id }) => id))}>
          {t.gotIt}
        </button>
      {:else if kind === "echo"}
        <span role="status">{deviceWords(language.locale).useHeadphones}</span>
        <button type="button" class="button" onclick={() => (knowsOfEcho = true)}>{t.gotIt}</button>
      {:else}
        <span class="pulse"></span>
        {mediaText}
        <button type="button" class="button" data-testid="test-connection" onclick={openConnectionTest}>
          {language.t.test.title}
        </button>
      {/if}
    </div>
  {/if}
</div>

<style>
  /* An overlay, to avoid layout shifts. */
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
  .banner {
    display: flex;
    align-items: center;
    gap: 12px;
    margin-top: 2px;
    padding: 9px 18px;
    border-radius: 18px;
    background: var(--raised);
    box-shadow:
      inset 0 0 0 1px var(--line),
      var(--shadow);
    font-size: 0.9375rem;
    font-weight: 500;
    line-height: 1.35;
    font-variant-numeric: tabular-nums;
    pointer-events: auto;
  }
  .encryption {
    flex-wrap: wrap;
    justify-content: center;
    gap: 8px 12px;
    max-width: 620px;
    padding-block: 12px;
    overflow-wrap: anywhere;
  }
  .playback,
  .silenced,
  .absence,
  .unlocked,
  .no-video,
  .unreached,
  .echo,
  .media {
    padding-right: 8px;
  }
  .banner .button {
    flex: none;
    min-height: 40px;
  }
  .pulse {
    flex: none;
    width: 10px;
    height: 10px;
    border-radius: 50%;
    background: var(--ember);
    animation: breathe 1.6s ease-in-out infinite;
  }
  @keyframes breathe {
    50% {
      opacity: 0.25;
    }
  }
</style>
