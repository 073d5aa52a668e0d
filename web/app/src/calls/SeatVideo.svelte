<script lang="ts">
  import type { User } from "@hubbub/client";
  import { usePage, useRoomPart } from "../state/context";
  import VideoTrack from "../video/VideoTrack.svelte";
  import Avatar from "../ui/Avatar.svelte";
  import type { Seat } from "./seats";

  interface Props {
    seat: Seat;
    /** The peer, who may be disconnected. */
    person: User;
    /** The avatar's CSS width. */
    portrait?: string;
    onaspect?: (aspect: number) => void;
  }
  let { seat, person, portrait = "64px", onaspect }: Props = $props();
  const { camera } = usePage();
  const roster = $derived.by(useRoomPart("roster"));
  const video = $derived.by(useRoomPart("video"));
  const other = $derived(roster.people.find(({ id }) => id !== roster.self.id));
  const own = $derived(seat.startsWith("own"));
  const source = $derived(seat === "their-screen" ? "screen" : "camera");
  const who = $derived(own ? roster.self : other);
  const track = $derived(who && !seat.endsWith("portrait") ? video.of(who, source) : null);
</script>

{#if who && track}
  <VideoTrack
    person={who}
    {track}
    {source}
    {own}
    mirrored={own && !camera.isRear}
    whole={source === "screen"}
    {onaspect}
  />
{:else}
  <Avatar person={own ? { id: roster.self.user, name: roster.self.name } : person} size={portrait} />
{/if}
