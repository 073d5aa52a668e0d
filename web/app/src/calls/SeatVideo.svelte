<script lang="ts">
  import type { User } from "@hubbub/client";
  import { usePage, useRoomPart } from "../state/context";
  import DelayedLabel from "../video/DelayedLabel.svelte";
  import VideoNotice from "../video/VideoNotice.svelte";
  import VideoTrack from "../video/VideoTrack.svelte";
  import Avatar from "../ui/Avatar.svelte";
  import type { Seat } from "./seats";

  interface Props {
    seat: Seat;
    /** The peer, who may be disconnected. */
    person: User;
    /** The avatar's CSS width. */
    portrait?: string;
    /** Whether it fills the stage. */
    large?: boolean;
    onaspect?: (aspect: number) => void;
  }
  let { seat, person, portrait = "64px", large = false, onaspect }: Props = $props();
  const { camera } = usePage();
  const roster = $derived.by(useRoomPart("roster"));
  const video = $derived.by(useRoomPart("video"));
  const watching = $derived.by(useRoomPart("watching"));
  const other = $derived(roster.people.find(({ id }) => id !== roster.self.id));
  const own = $derived(seat.startsWith("own"));
  const source = $derived(seat === "their-screen" ? "screen" : "camera");
  const who = $derived(own ? roster.self : other);
  const isVideo = $derived(!seat.endsWith("portrait"));
  const track = $derived(who && isVideo ? video.of(who, source) : null);
  const receiving = $derived(who && track && video.status(who, source) === "receiving");
  const remoteId = $derived(isVideo && !own ? who?.id : undefined);
  const whyAbsent = $derived(who && isVideo ? video.whyAbsent(who, source) : "");
</script>

<span class="seat" {@attach remoteId !== undefined && watching.attach({ participant: remoteId, source, large })}>
  {#if who && track}
    <VideoTrack
      person={who}
      {track}
      {source}
      {own}
      mirrored={own && !camera.isRear}
      whole={source === "screen"}
      concealed={!receiving}
      {onaspect}
    />
  {/if}
  {#if who && isVideo && video.isDelayed(who, source)}
    <!-- The call's header covers the top of the stage. -->
    <DelayedLabel top={large ? "80px" : "6px"} />
  {/if}
  {#if !receiving}
    <Avatar person={own ? { id: roster.self.user, name: roster.self.name } : person} size={portrait} />
  {/if}
  {#if large}
    <span class="reason" role="status" data-testid="video-notice">{whyAbsent}</span>
  {:else if whyAbsent}
    <VideoNotice text={whyAbsent} />
  {/if}
</span>

<style>
  .seat {
    position: absolute;
    inset: 0;
    display: grid;
    place-content: center;
    justify-items: center;
    border-radius: inherit;
  }
  .reason {
    min-height: 2.5em;
    padding-top: 1em;
    font-weight: 600;
  }
</style>
