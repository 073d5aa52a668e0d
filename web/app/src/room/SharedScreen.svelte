<script lang="ts">
  import type { Participant } from "@hubbub/client";
  import { tick } from "svelte";
  import { usePage, usePeople, useRoomPart } from "../state/context";
  import Icon from "../ui/Icon.svelte";
  import Popover from "../ui/Popover.svelte";
  import VolumeSlider from "../ui/VolumeSlider.svelte";
  import DelayedLabel from "../video/DelayedLabel.svelte";
  import { frameOf } from "../video/framing";
  import { FullScreen } from "../video/fullscreen.svelte";
  import VideoTrack from "../video/VideoTrack.svelte";
  import { screenMargin } from "./layout";
  import PictureInPictureButton from "./PictureInPictureButton.svelte";

  /** A screen share on the stage, captioned with its presenter. */
  let { presenter, onaspect }: { presenter: Participant; onaspect: (aspect: number) => void } = $props();
  const { language } = usePage();
  const users = usePeople();
  const video = $derived.by(useRoomPart("video"));
  const watching = $derived.by(useRoomPart("watching"));
  const volumes = $derived.by(useRoomPart("volumes"));
  const captions = $derived.by(useRoomPart("captions"));
  const t = $derived(language.t.video);
  const { screens } = $derived(video);
  const track = $derived(video.of(presenter, "screen"));
  const id = $derived(presenter.id);
  const receiving = $derived(video.status(presenter, "screen") === "receiving");
  let volumeAnchor = $state<HTMLElement>();
  const fullScreen = new FullScreen();
  $effect(() => fullScreen.follow());

  /** A double click toggles full screen. */
  function doubleClick(element: HTMLElement) {
    const toggle = ({ target }: Event) => {
      if (!(target as Element).closest("button, [popover]")) fullScreen.toggle(element);
    };
    element.addEventListener("dblclick", toggle);
    return () => element.removeEventListener("dblclick", toggle);
  }

  async function stopWatching() {
    const selector = `[data-watches="${CSS.escape(id)}"]`;
    video.choices.set(presenter, "screen", false);
    // This button is gone, so its counterpart takes the focus.
    await tick();
    document.querySelector<HTMLElement>(selector)?.focus({ preventScroll: true });
  }

  const label = $derived(fullScreen.on ? t.leaveFullscreen : t.fullscreen);
  let width = $state(0);
  let height = $state(0);
  let aspect = $state(16 / 9);
  let frame: HTMLElement;
  const { caption } = screenMargin;
  const size = $derived(frameOf(aspect, { width, height: height - caption }, true));
</script>

<figure
  data-testid="shared-screen"
  data-participant-id={presenter.id}
  style:--caption="{caption}px"
  bind:clientWidth={width}
  bind:clientHeight={height}
>
  <div
    class="frame"
    {@attach doubleClick}
    {@attach watching.attach({ participant: id, source: "screen", large: true })}
    bind:this={frame}
    style:width="{size.width}px"
    style:height="{size.height}px"
  >
    {#if track}
      <VideoTrack
        person={presenter}
        {track}
        source="screen"
        whole
        concealed={!receiving}
        onaspect={(now) => {
          aspect = now;
          onaspect(now);
        }}
      />
    {/if}
    {#if video.isDelayed(presenter, "screen")}<DelayedLabel />{/if}
    <p class="absent" role="status" data-testid="screen-status">
      {receiving ? "" : video.whyAbsent(presenter, "screen") || t.screenLoading}
    </p>
    {#if fullScreen.on && captions.enabled}
      <div class="captions" data-theme="dark">
        {#await import("../captions/CaptionPanel.svelte") then { default: CaptionPanel }}
          <CaptionPanel {captions} speaks={false} configurable={false} />
        {:catch}
          <p role="alert">{language.t.captions.loadFailed}</p>
        {/await}
      </div>
    {/if}
    <div class="tools">
      <button
        type="button"
        class="icon-button over"
        data-testid="screen-stop-watching"
        data-undoes="watch"
        title={t.stopWatching}
        aria-label={t.stopWatching}
        onclick={stopWatching}
      >
        <Icon name="eye-off" />
      </button>
      <button
        type="button"
        class="icon-button over"
        data-testid="screen-volume-open"
        title={language.t.person.screenVolume}
        aria-label={language.t.person.screenVolume}
        aria-haspopup="dialog"
        aria-expanded={volumeAnchor !== undefined}
        onclick={(event) => (volumeAnchor = event.currentTarget)}
      >
        <Icon name="speaker" />
      </button>
      <PictureInPictureButton look="over video" />
      {#if fullScreen.supported}
        <button
          type="button"
          class="icon-button over"
          data-testid="fullscreen"
          title={label}
          aria-label={label}
          onclick={() => fullScreen.toggle(frame)}
        >
          <Icon name={fullScreen.on ? "shrink" : "expand"} />
        </button>
      {/if}
    </div>
    <!-- Inside the frame, since everything else is inert in full screen. -->
    {#if volumeAnchor}
      <Popover
        anchor={volumeAnchor}
        label={t.screen(users.label(presenter))}
        testid="screen-menu"
        onclose={() => (volumeAnchor = undefined)}
      >
        <VolumeSlider
          icon="screen"
          label={language.t.person.screenVolume}
          testid="screen-volume"
          volume={volumes.screenVolumeOf(id)}
          onchange={(volume) => volumes.setScreenVolume(id, volume)}
        />
      </Popover>
    {/if}
  </div>
  <figcaption>
    {#if screens.length > 1}
      <div role="group" aria-label={t.choose}>
        {#each screens as person (person.id)}
          <button
            type="button"
            class="choice cut"
            data-testid="shared-screen-choice"
            aria-pressed={person.id === presenter.id}
            onclick={() => video.choose(person)}
          >
            {t.screen(users.label(person))}
          </button>
        {/each}
      </div>
    {:else}
      <Icon name="screen" size={18} /> <span>{t.screen(users.label(presenter))}</span>
    {/if}
  </figcaption>
</figure>

<style>
  figure {
    display: grid;
    place-content: center;
    justify-items: center;
    min-width: 0;
    min-height: 0;
    /* Must match `screenMargin`. */
    margin: 6px 8px 0 16px;
    overflow: hidden;
  }
  .frame {
    position: relative;
    border-radius: 14px;
    background: #110c0a;
  }
  .frame:fullscreen {
    border-radius: 0;
  }
  .absent {
    position: absolute;
    inset: 0;
    display: grid;
    place-items: center;
    color: #fffaf2;
    font-weight: 600;
    pointer-events: none;
  }
  /* Full screen hides the dock. These stay clear of the tools. */
  .captions {
    position: absolute;
    inset: auto 8px 60px;
    display: grid;
    justify-items: center;
    color: var(--ink);
    opacity: 0.92;
  }
  .tools {
    position: absolute;
    right: 8px;
    bottom: 8px;
    display: flex;
    gap: 4px;
  }
  /* They cover a corner of the screen, so with a mouse they show only on demand. */
  @media (hover: hover) {
    .frame:not(:hover, :has(:focus-visible, :popover-open)) .tools > :not([data-testid="fullscreen"]) {
      opacity: 0;
    }
  }
  figcaption {
    display: flex;
    align-items: center;
    justify-content: center;
    gap: 8px;
    width: 100%;
    min-width: 0;
    height: var(--caption);
    font-size: 0.9375rem;
    font-weight: 600;
    color: var(--ink-soft);
  }
  figcaption span {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  figcaption div {
    display: flex;
    gap: 4px;
    max-width: 100%;
    overflow-x: auto;
  }
  .choice {
    flex: none;
    max-width: 220px;
    min-height: 28px;
    padding: 0 14px;
    border-radius: 999px;
    font-weight: 600;
  }
  .choice[aria-pressed="true"] {
    background: var(--ember-wash);
    color: var(--ink);
  }
  @container page (max-width: 520px) {
    figure {
      margin: 6px 12px 0;
    }
  }
</style>
