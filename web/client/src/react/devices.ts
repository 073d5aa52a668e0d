import { useCallback, useEffect, useState, useSyncExternalStore } from "react";
import { acquireCamera, listCameras } from "../media/camera.js";
import { createLevelMeter } from "../media/meter.js";
import { acquireMicrophone, canSelectSpeaker, listMicrophones, listSpeakers } from "../media/microphone.js";
import { onDevicesChanged, type AudioDevice } from "../media/microphone.js";
import type { DeviceKind } from "../voice/chosen-devices.js";
import { openOrDefault } from "../voice/room-devices.js";
import type { Failure } from "../voice/types.js";
import { showTrack } from "./media.js";
import { useStore } from "./provider.js";
import { useCurrentRoom, useRoomValue } from "./room.js";
import { useAction } from "./state.js";
import type { Store } from "./store.js";

/** Milliseconds between two readings of a level. */
const LEVEL_INTERVAL = 50;

type CaptureKind = Exclude<DeviceKind, "speaker">;

function list(kind: DeviceKind): Promise<readonly AudioDevice[]> {
  if (kind === "speaker") return canSelectSpeaker() ? listSpeakers() : Promise.resolve([]);
  return kind === "microphone" ? listMicrophones() : listCameras();
}

/** Switches the device that the current room uses. It opens none that is off. */
async function switchDevice(store: Store, kind: DeviceKind, deviceId: string): Promise<void> {
  const room = store.currentRoom.get();
  if (kind === "microphone" && room?.microphone) await room.acquireMicrophone({ deviceId });
  if (kind === "camera" && room?.camera) await room.acquireCamera({ deviceId });
  if (kind !== "speaker") return;
  await room?.setSpeaker(deviceId);
  store.asides.setSpeaker(deviceId);
}

function useChosen(kind: DeviceKind): string {
  const { deviceChoice } = useStore();
  return useSyncExternalStore(
    deviceChoice.subscribe,
    () => deviceChoice.of(kind),
    () => "",
  );
}

function usePublished(kind: CaptureKind): MediaStreamTrack | null {
  return useRoomValue(["publishing"], (room) => room[kind]) ?? null;
}

/**
 * The devices of a kind, and the user's choice, which lasts as long as the tab. `selected` is empty for the system's
 * default. Browsers list devices only once a preview or a room has opened one.
 */
export function useMediaDevices(kind: DeviceKind) {
  const store = useStore();
  const [devices, setDevices] = useState<readonly AudioDevice[]>([]);
  const published = usePublished(kind === "camera" ? "camera" : "microphone");
  useEffect(() => {
    let isCurrent = true;
    const show = (found: readonly AudioDevice[]) => isCurrent && setDevices(found);
    const refresh = () => void list(kind).then(show, () => show([]));
    const stops = [onDevicesChanged(refresh), store.deviceChoice.on("opened", refresh)];
    refresh();
    return () => {
      isCurrent = false;
      for (const stop of stops) stop();
    };
  }, [store, kind, published]);
  const [error, run] = useAction();
  const select = useCallback(
    (deviceId: string) =>
      run(async () => {
        await switchDevice(store, kind, deviceId);
        store.deviceChoice.choose(kind, deviceId);
      }),
    [store, kind, run],
  );
  return { devices, selected: useChosen(kind), select, error };
}

/** The room's track, or else one that is open while this is mounted and `enabled`, and that nobody receives. */
function usePreview(kind: CaptureKind, enabled: boolean): { track: MediaStreamTrack | null; error?: Failure } {
  const { deviceChoice } = useStore();
  const [published, deviceId] = [usePublished(kind), useChosen(kind)];
  const [own, setOwn] = useState<{ track: MediaStreamTrack | null; error?: Failure }>({ track: null });
  const needsOwn = enabled && published === null;
  useEffect(() => {
    if (!needsOwn) return;
    let isCurrent = true;
    let track: MediaStreamTrack | undefined;
    const open = async () => {
      if (!isCurrent) return;
      track = await openOrDefault(deviceId, kind === "microphone" ? acquireMicrophone : acquireCamera);
      if (!isCurrent) return track.stop();
      setOwn({ track });
      deviceChoice.previewOpened();
    };
    // Not before StrictMode has repeated the effect, so that there is one prompt.
    queueMicrotask(() => void open().catch((error: Failure) => isCurrent && setOwn({ track: null, error })));
    return () => {
      isCurrent = false;
      track?.stop();
      setOwn({ track: null });
    };
  }, [deviceChoice, kind, deviceId, needsOwn]);
  return needsOwn ? own : { track: enabled ? published : null };
}

/** Polls a level while there is a `read`, which must be stable. It renders only for a visible change. */
function useLevel(read: (() => number) | undefined): number {
  const [level, setLevel] = useState(0);
  useEffect(() => {
    if (!read) return;
    const timer = setInterval(() => setLevel(Math.round(read() * 100) / 100), LEVEL_INTERVAL);
    return () => clearInterval(timer);
  }, [read]);
  return read ? level : 0;
}

/** Tests the chosen microphone, also before joining and while muted. `level` is from 0 to 1. */
export function useMicrophonePreview(enabled = true) {
  const { track, error } = usePreview("microphone", enabled);
  const [meter, setMeter] = useState<{ read: () => number }>();
  useEffect(() => {
    if (!track) return;
    const opened = createLevelMeter(track);
    setMeter({ read: () => opened.level });
    return () => {
      opened.close();
      setMeter(undefined);
    };
  }, [track]);
  return { track, level: useLevel(meter?.read), error };
}

/** Shows the chosen camera to the user alone, also before joining. Pass `ref` to a `<video>`. */
export function useCameraPreview(enabled = true) {
  const { track, error } = usePreview("camera", enabled);
  const ref = useCallback((video: HTMLVideoElement | null) => void (video && showTrack(video, track)), [track]);
  return { ref, track, error };
}

/** How loud a participant of the current room is, from 0 to 1. */
export function useAudioLevel(participantId: string): number {
  const room = useCurrentRoom();
  const read = useCallback(() => room?.level(participantId) ?? 0, [room, participantId]);
  return useLevel(room && read);
}
