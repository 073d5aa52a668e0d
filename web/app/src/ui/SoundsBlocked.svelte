<script lang="ts">
  import { output } from "../audio/output";
  import { usePage } from "../state/context";

  /** Asks for a click while a sound waits for one. Any click or key lets the output start. */
  let { expectsCalls }: { expectsCalls: boolean } = $props();
  const { language, microphone } = usePage();
  $effect(() => void (expectsCalls && output.probe()));
  let isBlocked = $state(output.isBlocked);
  $effect(() => {
    output.onblockedchange = () => (isBlocked = output.isBlocked);
    return () => (output.onblockedchange = () => {});
  });
  // Browsers let a page that captures play, but Firefox does not retry by itself.
  $effect(() => void (isBlocked && microphone.track && output.play(() => undefined)));

  /** Milliseconds after which a phone that nobody has touched is taken to be lying somewhere. */
  const unattendedAfter = 5_000;
  /** `probe` leaves phones out. */
  let isUnattended = $state(false);
  $effect(() => {
    if (!expectsCalls || microphone.track) return;
    const isUntouched = () => !output.hasRun && navigator.userActivation?.hasBeenActive === false;
    const timer = setTimeout(() => (isUnattended = isUntouched()), unattendedAfter);
    return () => {
      clearTimeout(timer);
      isUnattended = false;
    };
  });
</script>

<svelte:document onclickcapture={() => (isUnattended = false)} onkeydowncapture={() => (isUnattended = false)} />

{#if isBlocked || isUnattended}
  <div role="alert" data-testid="sounds-blocked">
    {language.t.banner.playback}
    <button type="button" class="button primary">{language.t.banner.resume}</button>
  </div>
{/if}

<style>
  div {
    position: fixed;
    z-index: 100;
    inset: calc(12px + env(safe-area-inset-top)) 12px auto;
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: center;
    gap: 8px 12px;
    width: fit-content;
    margin-inline: auto;
    padding: 8px 8px 8px 20px;
    border-radius: 28px;
    background: var(--ink);
    color: var(--paper);
    font-weight: 500;
    box-shadow: var(--shadow-high);
  }
  /* Here it would cover the header and Join voice, so it stands above the bottom bar. */
  @media (max-width: 720px) {
    div {
      inset: auto 12px calc(96px + env(safe-area-inset-bottom));
    }
  }
</style>
