import { useCallback, useEffect } from "react";
import type { VideoStatus } from "../media/room-options.js";
import type { Room } from "../room.js";
import { useStore } from "./provider.js";
import { joined, useRoomValue } from "./room.js";
import { useAction, useValue } from "./state.js";

/** The returned functions resolve to whether they succeeded, and otherwise set `error`. `set` must be stable. */
function useSwitch(enabled: boolean, set: (on: boolean) => unknown) {
  const rights = useRoomValue(["participants"], ({ self }) => `${self.role} ${self.serverMuted}`);
  const [error, run] = useAction(useStore().currentRoom, rights);
  const setEnabled = useCallback((on: boolean) => run(() => set(on)), [set, run]);
  const toggle = useCallback(() => setEnabled(!enabled), [setEnabled, enabled]);
  return { enabled, setEnabled, toggle, error };
}

/** `isOn` and `set` must depend only on their arguments. */
function useDevice(isOn: (room: Room) => boolean, set: (room: Room, on: boolean) => Promise<void>) {
  const { currentRoom } = useStore();
  const setHere = useCallback((on: boolean) => set(joined(currentRoom.get()), on), [currentRoom]);
  return useSwitch(useRoomValue(["publishing"], isOn) ?? false, setHere);
}

/**
 * `enabled` means unmuted. It also turns false when a host mutes the user, or the device is lost. Outside a room, it is
 * the choice for the next room or call.
 */
export function useMicrophone() {
  const store = useStore();
  const chosen = useValue(store.muted);
  const muted = useRoomValue(["publishing"], (room) => room.muted) ?? chosen;
  const set = useCallback(
    (on: boolean) => {
      const room = store.currentRoom.get();
      if (!on || !room) store.muted.set(!on);
      return room?.setMuted(!on);
    },
    [store],
  );
  return useSwitch(!muted, set);
}

export function useCamera() {
  return useDevice(
    (room) => room.camera !== null,
    (room, on) => (on ? room.acquireCamera() : room.setCamera(null)),
  );
}

export function useScreenShare() {
  return useDevice(
    (room) => room.screen !== null,
    (room, on) => (on ? room.shareScreen() : room.stopScreen()),
  );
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
      Object.assign(video, { muted: true, autoplay: true, playsInline: true });
      video.style.visibility = status === "receiving" ? "" : "hidden";
      const shown = (video.srcObject as MediaStream | null)?.getTracks()[0];
      if (shown !== track) video.srcObject = track ? new MediaStream([track]) : null;
    },
    [track, status],
  );
  return { ref, status, track: track ?? null };
}
