import { useCallback, useEffect } from "react";
import type { VideoStatus } from "../media/room-options.js";
import type { Room } from "../room.js";
import { startsMuted } from "../voice/kept-mute.js";
import { assertUnrestricted, restrictionOf } from "../voice/restriction.js";
import { useStore, useVoice } from "./provider.js";
import { joined, useRoomValue } from "./room.js";
import { useAction } from "./state.js";
import type { Store } from "./store.js";

/** The returned functions resolve to whether they succeeded, and otherwise set `error`. `set` must be stable. */
function useSwitch(
  source: "microphone" | "video",
  enabled: boolean,
  set: (store: Store, on: boolean) => Promise<void>,
) {
  const store = useStore();
  /** What keeps the user from turning it on. */
  const restriction = useRoomValue(["participants"], ({ self }) => restrictionOf(self, source));
  const [error, run] = useAction(store.currentRoom, restriction);
  const setEnabled = useCallback((on: boolean) => run(() => set(store, on)), [store, set, run]);
  const toggle = useCallback(() => setEnabled(!enabled), [setEnabled, enabled]);
  return { enabled, setEnabled, toggle, restriction, error };
}

function setMicrophone({ voice }: Store, on: boolean): Promise<void> {
  return voice.setMuted(!on);
}

async function setCamera({ voice }: Store, on: boolean): Promise<void> {
  const room = joined(voice.room);
  await (on ? voice.seat?.openCamera() : room.setCamera(null));
}

async function setScreenShare({ voice }: Store, on: boolean): Promise<void> {
  const room = joined(voice.room);
  if (on) assertUnrestricted(room.self, "video");
  await (on ? room.shareScreen() : room.stopScreen());
}

/**
 * `enabled` means unmuted. It also turns false when a host mutes the user, or the device is lost. Outside a room, it is
 * the state in which the next room starts.
 */
export function useMicrophone() {
  const intended = useVoice(({ voice, memory }) => voice.seat?.talks ?? !startsMuted(memory.kept, "room"), true);
  const enabled = useRoomValue(["publishing"], (room) => !room.muted) ?? intended;
  return useSwitch("microphone", enabled, setMicrophone);
}

export function useCamera() {
  return useSwitch("video", useRoomValue(["publishing"], (room) => room.camera !== null) ?? false, setCamera);
}

export function useScreenShare() {
  return useSwitch("video", useRoomValue(["publishing"], (room) => room.screen !== null) ?? false, setScreenShare);
}

/** Plays a track in a `<video>`, or nothing. */
export function showTrack(video: HTMLVideoElement, track: MediaStreamTrack | null | undefined): void {
  Object.assign(video, { muted: true, autoplay: true, playsInline: true });
  const shown = (video.srcObject as MediaStream | null)?.getTracks()[0];
  if (shown !== track) video.srcObject = track ? new MediaStream([track]) : null;
}

/**
 * A participant's video, which may be the local user's. Pass `ref` to a `<video>`. It is invisible unless `status` is
 * `receiving`, because a track may still show the previous participant in its slot.
 */
export function useVideo(participantId: string, source: "camera" | "screen" = "camera") {
  const store = useStore();
  const isLocal = (room: Room) => room.self.id === participantId;
  const local = (room: Room) => (source === "camera" ? room.camera : (room.screen?.getVideoTracks()[0] ?? null));
  const events = ["publishing", "participants", "video", "videoStatus"] as const;
  const track = useRoomValue(events, (room) => (isLocal(room) ? local(room) : room.videoOf(participantId, source)));
  const statusIn = (room: Room): VideoStatus =>
    isLocal(room) ? (local(room) ? "receiving" : "off") : room.videoStatus(participantId, source);
  const status = useRoomValue(events, statusIn) ?? "off";
  useEffect(() => void (status !== "off" && store.receiveVideo()), [store, status]);
  const ref = useCallback(
    (video: HTMLVideoElement | null) => {
      if (!video) return;
      video.style.visibility = status === "receiving" ? "" : "hidden";
      showTrack(video, track);
    },
    [track, status],
  );
  return { ref, status, track: track ?? null };
}
