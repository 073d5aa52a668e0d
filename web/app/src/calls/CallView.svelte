<script lang="ts">
  import type { ChatToggle } from "../room/ChatButton.svelte";
  import { openSettings } from "../state/app/global-dialogs.svelte";
  import { useOptionalRoomPart, usePage, usePeople } from "../state/context";
  import PersonName from "../ui/PersonName.svelte";
  import type { CurrentCall } from "../state/room/navigation.svelte";
  import Banner from "../room/Banner.svelte";
  import KeyboardShortcuts from "../room/KeyboardShortcuts.svelte";
  import PersonMenu from "../room/PersonMenu.svelte";
  import Tile from "../room/Tile.svelte";
  import { callFrameOf } from "../video/framing";
  import { FullScreen } from "../video/fullscreen.svelte";
  import StoppedScreens from "../video/StoppedScreens.svelte";
  import CallControls from "./CallControls.svelte";
  import CallHeader from "./CallHeader.svelte";
  import Avatar from "../ui/Avatar.svelte";
  import SeatVideo from "./SeatVideo.svelte";
  import { seatsOf, type Seat } from "./seats";
  import VideoThumbnails from "./VideoThumbnails.svelte";
  import { AutoHide } from "./auto-hide.svelte";

  interface Props {
    current: CurrentCall;
    chat: ChatToggle;
    onback?: (() => void) | undefined;
  }
  let { current, chat, onback }: Props = $props();
  let scene: HTMLElement;
  const { dialog, language } = usePage();
  const users = usePeople();
  const roster = $derived.by(useOptionalRoomPart("roster"));
  const transport = $derived.by(useOptionalRoomPart("transport"));
  const voice = $derived.by(useOptionalRoomPart("voice"));
  const video = $derived.by(useOptionalRoomPart("video"));
  const captions = $derived.by(useOptionalRoomPart("captions"));
  const announcer = $derived.by(useOptionalRoomPart("announcer"));
  const t = $derived(language.t.call);
  const { person } = $derived(current);
  const other = $derived(roster?.people.find(({ id }) => id !== roster?.self.id));
  const connected = $derived(other !== undefined && transport?.media === "connected");

  /** The seat that the user chose to enlarge. */
  let front = $state<Seat>();
  const theirScreen = $derived(Boolean(other && video?.isShown(other, "screen")));
  const theirCamera = $derived(Boolean(other && video?.isShown(other, "camera")));
  const seats = $derived(seatsOf({ theirScreen, theirCamera, ownCamera: Boolean(video?.camera) }, front));
  // New remote video takes the stage.
  $effect(() => {
    if (theirScreen || theirCamera) front = undefined;
  });
  const status = $derived(
    !roster
      ? t.connecting
      : !other
        ? t.waiting(users.label(person))
        : other.state === "reconnecting"
          ? t.reconnecting(users.label(person))
          : transport?.media === "connecting"
            ? t.connecting
            : other.muted
              ? t.theyAreMuted(users.label(person))
              : video?.status(other, "camera") === "loading" || video?.status(other, "screen") === "loading"
                ? language.t.video.onItsWay(users.label(person))
                : "",
  );

  let width = $state(0);
  let height = $state(0);
  let headerHeight = $state(0);
  let dockHeight = $state(0);
  let aspect = $state(16 / 9);
  const fullScreen = new FullScreen();
  $effect(() => fullScreen.follow());

  // A camera may extend behind the header and controls. A screen share fits between them if there is space.
  const between = $derived(seats.large === "their-screen" && !fullScreen.on && height > 520);
  // A reader of captions may also read lips or signs, so the whole video fits above them.
  const above = $derived(captions?.enabled === true && height > 420);
  const free = $derived({ top: between ? headerHeight : 0, bottom: between || above ? dockHeight : 0 });
  const frame = $derived(
    callFrameOf(aspect, { width, height: height - free.top - free.bottom }, above || seats.large === "their-screen"),
  );

  // Controls auto-hide only over video, and not while hovered or focused.
  const held = "dialog[open], :popover-open, header :focus-visible, [role=group] :focus-visible";
  const hovered = "header button:hover, [role=group]:hover";
  const autoHide = new AutoHide(
    () =>
      document.querySelector(held) !== null ||
      (matchMedia("(hover: hover)").matches && document.querySelector(hovered) !== null),
  );
  const hasVideo = $derived(seats.large !== null);
  $effect(() => {
    if (!hasVideo) return;
    autoHide.show();
    return () => autoHide.stop();
  });
  const still = $derived(hasVideo && autoHide.hidden);
  /** Captions stay when the controls hide, and no thumbnail may cover them. */
  const hasCaptions = $derived(Boolean(captions?.enabled || captions?.offersDevice));

  // A mouse reveals the controls by moving, touch by tapping. That tap must not hit a hidden button.
  let byTouch = $state(matchMedia("(pointer: coarse)").matches);
  function onpointer({ pointerType }: PointerEvent) {
    byTouch = pointerType !== "mouse";
    if (hasVideo && !byTouch) autoHide.show();
  }
  function onfocusin() {
    if (hasVideo) autoHide.show();
  }
  function onclick(event: MouseEvent) {
    if (!hasVideo || (event.target as Element).closest("button, a, select, input")) return;
    if (byTouch) autoHide.tap();
    else autoHide.show();
  }

  let anchor = $state<HTMLElement | null>(null);
</script>

<svelte:window onkeydown={onfocusin} />
{#if voice}
  <KeyboardShortcuts
    onkey={(action) => {
      if (action === "shortcuts") dialog.open = action;
      if (action === "fullscreen" && (hasVideo || fullScreen.on)) fullScreen.toggle(scene);
      if (action === "deafen") voice.toggleDeafened();
    }}
  />
{/if}

<!-- Any key reveals the controls, as a click does. -->
<!-- svelte-ignore a11y_click_events_have_key_events,
     a11y_no_noninteractive_element_interactions -->
<main
  bind:this={scene}
  bind:clientWidth={width}
  bind:clientHeight={height}
  class:has-video={hasVideo}
  class:still
  class:untouchable={still && byTouch}
  data-theme={hasVideo ? "dark" : undefined}
  data-testid="call"
  data-state={transport?.connection ?? "connecting"}
  data-media={transport?.media ?? "none"}
  data-connected={connected}
  data-person={person.name}
  data-large={seats.large ?? "portrait"}
  data-still={still}
  onpointermove={onpointer}
  onpointerdown={onpointer}
  {onfocusin}
  {onclick}
>
  {#if roster && seats.large}
    <div class="large" style:top="{free.top}px" style:bottom="{free.bottom}px">
      <div class="frame" style:width="{frame.width}px" style:height="{frame.height}px">
        <SeatVideo seat={seats.large} {person} large portrait="120px" onaspect={(now) => (aspect = now)} />
      </div>
    </div>
  {/if}

  <div class="head" bind:clientHeight={headerHeight}>
    <CallHeader {current} {chat} {other} {hasVideo} {fullScreen} {onback} />
    <div class="banner">
      {#if roster}<Banner />{/if}
    </div>
    {#if video}<StoppedScreens />{/if}
  </div>

  <div class="stage">
    {#if !seats.large}
      <div class="other">
        {#if other}
          <Tile person={other} density="roomy" onopen={(_, at) => (anchor = at)} />
        {:else}
          <Avatar {person} size="var(--tile)" />
          <p class="name" aria-hidden="true"><PersonName {person} /></p>
        {/if}
      </div>
    {/if}
    <p class="status" class:empty={!status} role="status" data-testid="call-status">{status}</p>
    {#if roster && !seats.large && seats.small.length === 0}
      <div class="own">
        <Tile person={roster.self} density="compact" onopen={() => openSettings()} />
      </div>
    {/if}
  </div>

  <div class="foot" bind:clientHeight={dockHeight}><CallControls {chat} /></div>

  {#if roster && seats.small.length > 0}
    <VideoThumbnails
      seats={seats.small}
      {person}
      top={still ? 0 : headerHeight - (hasVideo ? 16 : 0)}
      bottom={still && !hasCaptions ? 0 : dockHeight - 8}
      onfront={(seat) => (front = seat)}
    />
  {/if}
  <p class="unseen" aria-live="polite" data-testid="announcer">{announcer?.text}</p>
</main>

{#if anchor && other}
  <PersonMenu person={other} {anchor} onclose={() => (anchor = null)} />
{/if}

<style>
  main {
    position: relative;
    display: grid;
    grid-template: auto minmax(0, 1fr) auto / minmax(0, 1fr);
    container-type: size;
    height: 100%;
    overflow: hidden;
    color: var(--ink);
    background: radial-gradient(ellipse 75% 60% at 50% 0, var(--lamp), transparent 75%), var(--paper);
  }
  .has-video {
    background: var(--paper-deep);
  }
  .still {
    --controls-opacity: 0;
    cursor: none;
  }
  .untouchable :is(.head, .foot) {
    pointer-events: none;
  }
  .large {
    position: absolute;
    inset: 0;
    display: grid;
    place-items: center;
    overflow: hidden;
  }
  .frame {
    position: relative;
    display: grid;
    place-items: center;
  }
  .head,
  .stage,
  .foot {
    position: relative;
    z-index: 1;
  }
  /* The banner overlaps the stage and the thumbnails, so the head is no stacking context. */
  .head {
    z-index: auto;
  }
  .banner {
    position: relative;
    z-index: 3;
  }
  .has-video .stage {
    pointer-events: none;
  }
  .stage {
    display: grid;
    grid-template-rows: minmax(0, 1fr) auto;
    justify-items: center;
    min-height: 0;
    padding: 12px 20px;
  }
  .other {
    --tile: clamp(56px, min(100cqh - 260px, 46cqh, 62cqw), 380px);
    display: grid;
    justify-items: center;
    align-content: center;
    isolation: isolate;
  }
  /* Matches a tile's caption height to avoid a layout shift. */
  .name {
    height: 36px;
    padding-top: 10px;
    font-size: 1.0625rem;
    font-weight: 600;
    line-height: 1.3;
  }
  .status {
    grid-row: 2;
    min-height: 3em;
    padding: 6px 0;
    text-align: center;
    color: var(--ink-soft);
    text-wrap: balance;
  }
  .has-video .status {
    min-height: 0;
    padding: 7px 18px;
    border-radius: 999px;
    background: rgb(17 12 10 / 0.66);
    color: var(--ink);
    font-size: 0.9375rem;
    line-height: 1.35;
  }
  .has-video .empty {
    visibility: hidden;
  }
  .own {
    --tile: 92px;
    position: absolute;
    right: 28px;
    bottom: 12px;
    isolation: isolate;
  }
  @container page (max-width: 520px) {
    .own {
      --tile: 76px;
      right: 18px;
      bottom: 4px;
    }
    .status {
      padding-right: 96px;
      padding-left: 96px;
      min-height: 4.5em;
    }
  }
  /* A landscape phone, or above the chat on a portrait one. */
  @container (max-height: 420px) {
    .stage {
      padding-block: 0;
    }
    .other {
      --tile: clamp(56px, 100cqh - 240px, 160px);
    }
    .status {
      min-height: 0;
    }
    .own {
      --tile: 56px;
    }
  }
</style>
