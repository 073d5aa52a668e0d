<script lang="ts">
  import { usePage } from "../state/context";
  import type { Session } from "../state/room/session.svelte";
  import Icon from "../ui/Icon.svelte";
  import Segments from "../ui/Segments.svelte";

  /** The presenter's view of their own screen share, with its mode. */
  let { session, stream }: { session: Session; stream: MediaStream } = $props();
  const { language, preferences } = usePage();
  const t = $derived(language.t.input);
  let shown = $state(true);
  const toggle = $derived(shown ? t.hidePreview : t.showPreview);
  const choices = $derived((["text", "motion"] as const).map((value) => ({ value, label: t.screenModes[value] })));

  function play(video: HTMLVideoElement) {
    video.srcObject = new MediaStream(stream.getVideoTracks());
    return () => (video.srcObject = null);
  }
</script>

<section aria-label={t.preview} class:shown data-testid="screen-preview">
  <button type="button" class="icon-button over" title={toggle} aria-label={toggle} onclick={() => (shown = !shown)}><Icon name={shown ? "down" : "screen"} size={18} /></button>
  {#if shown}
    <video autoplay muted playsinline aria-hidden="true" data-preview {@attach play}></video>
    <Segments legend={t.screenMode} testid="screen-mode" {choices} bind:value={() => preferences.screenMode, (mode) => void session.video.useScreenMode(mode)} />
  {/if}
</section>

<style>
  section {
    position: absolute;
    z-index: 2;
    bottom: calc(100% + 56px);
    left: 16px;
  }
  .shown {
    width: min(248px, 60%);
    padding: 6px;
    border-radius: 20px;
    background: var(--surface);
    box-shadow: inset 0 0 0 1px var(--line), var(--shadow);
  }
  video {
    display: block;
    width: 100%;
    aspect-ratio: 16 / 9;
    border-radius: var(--radius);
    background: #110c0a;
  }
  button {
    width: 32px;
    height: 32px;
  }
  .shown button {
    position: absolute;
    z-index: 1;
    top: 10px;
    right: 10px;
  }
  section :global(legend) {
    margin: 6px 6px 4px;
    font-size: 0.75rem;
  }
  section :global(.segment) {
    min-height: 32px;
    padding: 0 4px;
    font-size: 0.8125rem;
  }
  @media (max-height: 480px) {
    video {
      height: 64px;
    }
  }
</style>
