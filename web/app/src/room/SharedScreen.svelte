<script lang="ts">
  import type { Participant } from "@hubbub/client";
  import { usePage, useRoomPart } from "../state/context";
  import Icon from "../ui/Icon.svelte";
  import { frameOf } from "../video/framing";
  import { FullScreen } from "../video/fullscreen.svelte";
  import VideoTrack from "../video/VideoTrack.svelte";
  import { screenMargin } from "./layout";
  import PictureInPictureButton from "./PictureInPictureButton.svelte";

  /** A screen share on the stage, captioned with its presenter. */
  let { presenter, onaspect }: { presenter: Participant; onaspect: (aspect: number) => void } = $props();
  const { language } = usePage();
  const video = $derived.by(useRoomPart("video"));
  const t = $derived(language.t.video);
  const { screens } = $derived(video);
  const track = $derived(video.of(presenter, "screen"));
  const fullScreen = new FullScreen();
  $effect(() => fullScreen.follow());

  /** A double click toggles full screen. */
  function doubleClick(element: HTMLElement) {
    const toggle = () => fullScreen.supported && fullScreen.toggle(element);
    element.addEventListener("dblclick", toggle);
    return () => element.removeEventListener("dblclick", toggle);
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
        onaspect={(now) => {
          aspect = now;
          onaspect(now);
        }}
      />
    {/if}
    <!-- On phones, the room header has no space for this. -->
    <span class="small"><PictureInPictureButton over /></span>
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
            {t.screen(person.name)}
          </button>
        {/each}
      </div>
    {:else}
      <Icon name="screen" size={18} /> <span>{t.screen(presenter.name)}</span>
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
  .icon-button {
    position: absolute;
    right: 8px;
    bottom: 8px;
  }
  .small {
    display: none;
    position: absolute;
    right: 54px;
    bottom: 8px;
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
    .small {
      display: block;
    }
    figure {
      margin: 6px 12px 0;
    }
  }
</style>
