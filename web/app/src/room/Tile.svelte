<script lang="ts">
  import type { Participant } from "@hubbub/client";
  import { useConnection, usePage, usePeople, useRoomPart } from "../state/context";
  import { initials } from "../text/initials";
  import { isOnHold } from "../text/phone-caller";
  import { frameOf } from "../video/framing";
  import VideoTrack from "../video/VideoTrack.svelte";
  import VideoNotice from "../video/VideoNotice.svelte";
  import QualityBars from "../ui/QualityBars.svelte";
  import PersonName from "../ui/PersonName.svelte";
  import { contextMenu } from "../ui/context-menu";
  import Icon from "../ui/Icon.svelte";
  import { portraitAspect, type Layout } from "./layout";
  import { agentStateOf, attributesOf } from "../state/room/attributes";

  interface Props {
    person: Participant;
    density: Layout["density"];
    /** The aspect ratio. Without one, the tile is a round avatar. */
    aspect?: number;
    /** Whether the tile is pinned, in which case the video is not cropped. */
    large?: boolean;
    /** Whether the tile's menu is open. */
    open?: boolean;
    onopen: (person: Participant, anchor: HTMLElement) => void;
    /** Called on double click to toggle the pin. */
    onenlarge?: (person: Participant) => void;
    /** Reports the camera's aspect ratio. */
    onaspect?: (aspect: number) => void;
  }
  let { person, density, aspect, large = false, open = false, onopen, onenlarge, onaspect }: Props = $props();

  const { camera, language } = usePage();
  const people = usePeople();
  const connection = useConnection();
  const roster = $derived.by(useRoomPart("roster"));
  const layout = $derived.by(useRoomPart("layout"));
  const transport = $derived.by(useRoomPart("transport"));
  const voice = $derived.by(useRoomPart("voice"));
  const video = $derived.by(useRoomPart("video"));
  const watching = $derived.by(useRoomPart("watching"));
  const volumes = $derived.by(useRoomPart("volumes"));
  const rings = $derived.by(useRoomPart("rings"));
  const soundboard = $derived.by(useRoomPart("soundboard"));
  const blocked = $derived(connection.blockFilter.has(person.user));
  /** The user's profile. */
  const profile = $derived(people.of(person.user));
  const t = $derived(language.t.tile);
  const id = $derived(person.id);
  const own = $derived(person.id === roster.self.id);
  const muted = $derived(own ? voice.muted || !voice.hasMicrophone : person.muted);
  const speaking = $derived(roster.isSpeaking(person) && !(own && transport.mediaProblem));
  const published = $derived(attributesOf(person));
  const deafened = $derived(own ? voice.deafened : published.deafened);
  const away = $derived(person.state === "reconnecting");
  // What they last published is outdated while they are away.
  const quality = $derived(own ? video.ownQuality(transport.qualityScore) : away ? "lost" : published.quality);
  const held = $derived(isOnHold(person));
  const agentState = $derived(away ? undefined : agentStateOf(person));
  const track = $derived(video.of(person, "camera"));
  const status = $derived(video.status(person, "camera"));
  const whyAbsent = $derived(video.whyAbsent(person, "camera"));
  const listener = $derived(person.role === "listener");
  /** The position in the hand queue, if several hands are raised. */
  const place = $derived(
    person.hand && layout.hands.length > 1 ? layout.hands.findIndex(({ id }) => id === person.id) + 1 : 0,
  );
  const volume = $derived(volumes.volumeOf(person.id));
  let cameraAspect = $state<number>();
  /** The video's size in percent of the tile, limited so that it is not cropped too much. */
  const frame = $derived.by(() => {
    const shape = aspect ?? portraitAspect;
    const { width, height } = frameOf(cameraAspect ?? 4 / 3, { width: 100 * shape, height: 100 }, large);
    return { width: width / shape, height };
  });
  /** The height of the uncropped video relative to the tile's. */
  const zoom = $derived(
    cameraAspect ? Math.max(frame.height, (frame.width * (aspect ?? portraitAspect)) / cameraAspect) / 100 : 1,
  );
  const isRemoteCamera = $derived(!own);
  // Only bad quality is shown on a compact tile, or beside the notice that the user's connection is slow.
  const showBars = $derived(
    density === "compact" || status === "bandwidth" ? quality === "poor" || quality === "lost" : quality !== "unknown",
  );
  /** The soundboard sound they just played. */
  const sound = $derived(soundboard?.played.get(person.user));
  const label = $derived(
    [
      own ? `${people.label(person)} (${language.t.room.you})` : people.label(person),
      person.role === "host" && t.host,
      listener && t.listener,
      away && t.reconnecting,
      held && language.t.phone.onHold,
      agentState && t.agent[agentState],
      person.serverMuted ? language.t.safety.serverMuted : muted && !listener && t.muted,
      blocked && language.t.safety.blocked,
      person.camera && t.camera,
      whyAbsent,
      person.hand && (place > 0 ? `${t.hand}, ${language.t.hall.place(place)}` : t.hand),
      deafened && t.deafened,
      volume < 1 && (volume === 0 ? t.mutedForYou : t.quietened(Math.round(volume * 100))),
    ]
      .filter(Boolean)
      .join(", "),
  );

  /** The menu waits this long for a second click, so that it does not flash on a double click. */
  const doubleClickMs = 220;
  let waiting: ReturnType<typeof setTimeout> | undefined;
  let wasOpen = false;
  $effect(() => () => clearTimeout(waiting));

  function onclick(event: MouseEvent & { currentTarget: HTMLElement }) {
    const anchor = event.currentTarget;
    clearTimeout(waiting);
    // Clicking the tile has already light-dismissed its open menu.
    if (event.detail > 1 || (wasOpen && event.detail === 1)) return;
    if (!onenlarge || event.detail === 0) onopen(person, anchor);
    else waiting = setTimeout(() => onopen(person, anchor), doubleClickMs);
  }
  function ondblclick() {
    clearTimeout(waiting);
    onenlarge?.(person);
  }
  function openAtOnce(anchor: HTMLElement) {
    clearTimeout(waiting);
    onopen(person, anchor);
  }
</script>

<div
  class="tile {density}"
  class:pane={aspect !== undefined}
  class:speaking
  class:away
  class:own
  data-testid="tile"
  data-participant-id={person.id}
  data-participant-name={person.name}
  data-speaking={speaking}
  data-muted={muted}
  data-hand={person.hand}
  data-camera={person.camera}
  data-video={status}
  data-self={own}
  data-role={person.role}
  data-state={person.state}
  data-quality={quality}
  data-large={large}
  style:--hue={people.hue(person.user)}
  style:--aspect={aspect}
>
  <button
    type="button"
    data-testid="tile-open"
    aria-label={label}
    aria-haspopup="dialog"
    aria-expanded={open}
    onpointerdown={() => (wasOpen = open)}
    {onclick}
    {ondblclick}
    {@attach contextMenu(({ element }) => openAtOnce(element), { afterRelease: true })}
  >
    <span class="glow" {@attach speaking && rings.attach(id)}></span>
    <span
      class="window lantern"
      data-initials={profile?.picture ? "" : initials(person.name)}
      {@attach isRemoteCamera && watching.attach({ participant: id, source: "camera", large, zoom })}
    >
      {#if profile?.picture && status !== "receiving"}<img src={profile.picture} alt="" />{/if}
      {#if track}
        <span class="camera" style:width="{frame.width}%" style:height="{frame.height}%">
          <VideoTrack
            {person}
            {track}
            {own}
            concealed={status !== "receiving"}
            mirrored={own && !camera.isRear}
            onaspect={(now) => {
              cameraAspect = now;
              onaspect?.(now);
            }}
          />
        </span>
      {/if}
    </span>
    {#if whyAbsent}<VideoNotice text={whyAbsent} chosen={status === "not_watched"} />{/if}
    <span class="frame"></span>
    {#if person.hand}
      <span class="chip hand" title={t.hand}>
        <Icon name="hand" size={density === "compact" ? 15 : 20} />{#if place > 0}<b>{place}</b>{/if}
      </span>
    {:else if agentState}
      <span class="agent {agentState}" data-testid="tile-agent-state">{t.agent[agentState]}</span>
    {/if}
    {#if roster.whispering.has(person.id)}
      <span class="chip state" data-testid="tile-whispering" title={language.t.aside.seen}>
        <Icon name="whisper" size={density === "compact" ? 14 : 18} />
      </span>
    {:else if held}
      <span class="chip state" data-testid="tile-on-hold" title={language.t.phone.onHold}>
        <Icon name="pause" size={density === "compact" ? 14 : 18} />
      </span>
    {:else if blocked}
      <span class="chip state" data-testid="tile-blocked" title={language.t.safety.blocked}>
        <Icon name="ban" size={density === "compact" ? 14 : 18} />
      </span>
    {:else if person.serverMuted}
      <span class="chip state enforced" data-testid="tile-server-muted" title={language.t.safety.serverMuted}>
        <Icon name="microphone-off" size={density === "compact" ? 14 : 18} />
      </span>
    {:else if volume === 0 && !own}
      <span class="chip state" data-testid="tile-muted-for-you" title={t.mutedForYou}>
        <Icon name="speaker-off" size={density === "compact" ? 14 : 18} />
      </span>
    {:else if deafened}
      <span class="chip state" title={t.deafened}>
        <Icon name="headphones-off" size={density === "compact" ? 14 : 18} />
      </span>
    {:else if listener}
      <span class="chip state" title={t.listener}><Icon name="ear" size={density === "compact" ? 14 : 18} /></span>
    {:else if muted}
      <span class="chip state" title={t.muted}>
        <Icon name="microphone-off" size={density === "compact" ? 14 : 18} />
      </span>
    {/if}
  </button>
  <p class="caption" aria-hidden="true">
    {#if person.role === "host"}<span class="crown" title={t.host}>
        <Icon name="crown" size={density === "compact" ? 13 : 16} />
      </span>{/if}
    <span class="name" title={people.label(person)}><PersonName {person} /></span>
    {#if sound}<span class="sound" data-testid="tile-sound">{sound.emoji}</span>{/if}
    {#if own && density !== "compact"}<span class="you">{language.t.room.you}</span>{/if}
    {#if held && density !== "compact"}<span class="you">{language.t.phone.onHold}</span>{/if}
    {#if showBars}<QualityBars {quality} />{/if}
  </p>
</div>

<style>
  .tile {
    /* The speaking ring's extent: less than the gap between tiles and above the caption. */
    --reach: min(9px, var(--gap, 20px) / 2 - 4px);
    --shape: 50%;
    /* The inset of the chips. */
    --corner: 3%;
    width: var(--tile);
    transition: opacity 0.4s;
  }
  .compact {
    --reach: min(5px, var(--gap, 20px) / 2 - 4px);
  }
  /* A speech bubble, so that speaking shows by shape as well as color. */
  .speaking:not(.pane) {
    --shape: 50% 50% 50% 12%;
  }
  .pane {
    --shape: 18px;
    --corner: -4px;
  }
  .pane.compact {
    --shape: 12px;
  }
  button {
    position: relative;
    display: block;
    width: 100%;
    aspect-ratio: var(--aspect, 1);
    border-radius: var(--shape);
    touch-action: manipulation;
    -webkit-touch-callout: none;
    user-select: none;
  }
  button:focus-visible {
    outline-offset: 4px;
  }
  button > span {
    pointer-events: none;
  }
  .window,
  .frame,
  .glow {
    position: absolute;
    inset: 0;
    border-radius: var(--shape);
  }
  .window {
    display: grid;
    place-items: center;
    transition:
      border-radius 0.15s,
      filter 0.25s,
      transform 0.25s var(--ease);
  }
  .pane .window {
    overflow: hidden;
  }
  .camera {
    position: relative;
    grid-area: 1 / 1;
  }
  img {
    grid-area: 1 / 1;
    width: 100%;
    height: 100%;
    border-radius: inherit;
    object-fit: cover;
  }
  button:hover .window {
    filter: brightness(1.03) saturate(1.1);
  }
  /* Decorative: the label and caption have the name. */
  .window::before {
    content: attr(data-initials);
    font-family: var(--display);
    font-weight: 700;
    grid-area: 1 / 1;
    font-size: calc(var(--tile) * 0.32);
    letter-spacing: -0.02em;
    line-height: 1;
    white-space: nowrap;
  }
  .pane .window::before {
    font-size: calc(var(--tile) / var(--aspect) * 0.3);
  }
  /* The speaking ring. Its opacity and size follow the audio level. */
  .glow {
    z-index: -1;
    inset: calc(-1 * var(--reach));
    opacity: 0;
    background: color-mix(in srgb, var(--halo) 75%, transparent);
  }
  /* Only these get a compositor layer: the cost of each frame grows with their number. */
  .speaking .glow {
    will-change: transform, opacity;
  }
  .pane .glow {
    border-radius: calc(var(--shape) + var(--reach));
  }
  .frame {
    inset: -3px;
    border: 3.5px solid var(--ember-bright);
    opacity: 0;
    transition:
      border-radius 0.15s,
      opacity 0.3s;
  }
  .speaking .frame {
    opacity: 1;
    transition-duration: 0.15s, 0.08s;
  }
  .away {
    opacity: 0.55;
  }
  .away .frame {
    opacity: 1;
    border: 2px dashed var(--line-strong);
  }
  .chip {
    position: absolute;
    display: grid;
    place-items: center;
    width: clamp(24px, calc(var(--tile) * 0.17), 38px);
    height: clamp(24px, calc(var(--tile) * 0.17), 38px);
    border-radius: 999px;
    background: var(--surface);
    color: var(--ink-soft);
    box-shadow: 0 1px 4px var(--shade);
  }
  .state {
    right: var(--corner);
    bottom: var(--corner);
  }
  .hand {
    left: var(--corner);
    top: var(--corner);
    background: var(--ember);
    color: var(--ember-ink);
    animation: raise 0.7s var(--ease);
  }
  .agent {
    position: absolute;
    top: -4px;
    left: 50%;
    translate: -50%;
    padding: 0 8px;
    border-radius: 999px;
    background: var(--surface);
    box-shadow: 0 1px 4px var(--shade);
    font-size: 0.75rem;
    font-weight: 600;
    line-height: 1.7;
    white-space: nowrap;
  }
  .agent:not(.listening) {
    background: var(--ember);
    color: var(--ember-ink);
  }
  .hand:has(b) {
    display: flex;
    align-items: center;
    justify-content: center;
    gap: 3px;
    width: auto;
    padding: 0 8px 0 5px;
  }
  b {
    font-size: 0.8125rem;
    line-height: 1;
  }
  .caption {
    position: relative;
    display: flex;
    align-items: center;
    justify-content: center;
    gap: 5px;
    height: 36px;
    padding-top: 10px;
    font-size: 0.9375rem;
    font-weight: 600;
    line-height: 1.3;
  }
  .roomy .caption {
    font-size: 1.0625rem;
  }
  .compact .caption {
    align-items: flex-start;
    gap: 3px;
    padding-top: 7px;
    font-size: 0.8125rem;
    font-weight: 500;
  }
  .compact .crown {
    padding-top: 1px;
  }
  .name {
    display: flex;
    min-width: 0;
  }
  /* An agent's mark is as wide as a small tile, so it goes below the name. */
  .compact .name :global(.person-name:has(.agent)) {
    flex-direction: column;
    align-items: center;
    gap: 0;
    line-height: 1.1;
  }
  .compact .name :global(.cut) {
    max-width: 100%;
  }
  /* A caller's name has the ☎ too, and needs the space for its digits. */
  @media (max-width: 480px) {
    .name :global(.kind.phone) {
      display: none;
    }
  }
  .crown {
    color: var(--ember);
  }
  .you {
    flex: none;
    padding: 0 7px;
    border-radius: 999px;
    background: var(--paper-deep);
    font-size: 0.75rem;
    line-height: 1.55;
  }
  .sound {
    flex: none;
    animation: raise 0.45s var(--ease);
  }
  @keyframes raise {
    0% {
      transform: translateY(40%) rotate(-20deg) scale(0.5);
      opacity: 0;
    }
    55% {
      transform: rotate(14deg) scale(1.1);
      opacity: 1;
    }
    78% {
      transform: rotate(-8deg);
    }
  }
  .chip.enforced {
    background: var(--alarm);
    color: var(--alarm-ink);
  }
</style>
