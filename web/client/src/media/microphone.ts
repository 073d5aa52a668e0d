import { listDevices } from "./device-list.js";

/**
 * - `denied`: the user or the browser's settings denied permission
 * - `missing`: no matching microphone
 * - `busy`: it is not readable, usually because another application uses it
 * - `insecure`: the page is not a secure context (HTTPS or localhost)
 */
export type MicrophoneProblem = "denied" | "missing" | "busy" | "insecure";

export class MicrophoneError extends Error {
  readonly reason: MicrophoneProblem;

  constructor(reason: MicrophoneProblem, message: string) {
    super(message);
    this.name = "MicrophoneError";
    this.reason = reason;
  }
}

export interface MicrophoneOptions {
  /** From `listMicrophones`; the browser's default without it. */
  deviceId?: string;
  /** All three default to on, or to off with `music`. */
  echoCancellation?: boolean;
  noiseSuppression?: boolean;
  autoGainControl?: boolean;
  /** Captures stereo, if available, without processing by default. Use with `Room.setMusic`. */
  music?: boolean;
}

export interface AudioDevice {
  readonly id: string;
  /** Empty until microphone permission is granted. */
  readonly label: string;
}

/** Opens a microphone. Rejects with a `MicrophoneError`. The caller must stop the track. */
export async function acquireMicrophone(options: MicrophoneOptions = {}): Promise<MediaStreamTrack> {
  if (!navigator.mediaDevices?.getUserMedia) {
    throw new MicrophoneError("insecure", "microphone access requires HTTPS or localhost");
  }
  const {
    deviceId,
    music = false,
    echoCancellation = !music,
    noiseSuppression = !music,
    autoGainControl = !music,
  } = options;
  const audio: MediaTrackConstraints = {
    echoCancellation,
    noiseSuppression,
    autoGainControl,
    channelCount: { ideal: music ? 2 : 1 },
  };
  if (deviceId) audio.deviceId = { exact: deviceId };
  let stream: MediaStream;
  try {
    stream = await navigator.mediaDevices.getUserMedia({ audio });
  } catch (cause) {
    const error = explain(cause);
    error.cause = cause;
    throw error;
  }
  const track = stream.getAudioTracks()[0];
  if (!track) throw new MicrophoneError("missing", "getUserMedia returned no audio track");
  track.contentHint = music ? "music" : "speech";
  return track;
}

/** Like `acquireMicrophone`, but opens the default device if the given one is missing. */
export function acquirePreferred(deviceId: string | undefined): Promise<MediaStreamTrack> {
  if (!deviceId) return acquireMicrophone();
  return acquireMicrophone({ deviceId }).catch((error: MicrophoneError) =>
    error.reason === "missing" ? acquireMicrophone() : Promise.reject(error),
  );
}

/** Returns options that reproduce the track's audio processing. */
export function sameProcessing(track: MediaStreamTrack): MicrophoneOptions {
  const { echoCancellation, noiseSuppression, autoGainControl } = track.getSettings() as MicrophoneOptions;
  const options: MicrophoneOptions = track.contentHint === "music" ? { music: true } : {};
  if (echoCancellation !== undefined) options.echoCancellation = Boolean(echoCancellation);
  if (noiseSuppression !== undefined) options.noiseSuppression = noiseSuppression;
  if (autoGainControl !== undefined) options.autoGainControl = autoGainControl;
  return options;
}

/**
 * The names of DOMException that getUserMedia rejects with (Media Capture and Streams, section
 * 10.2).
 */
function explain(cause: unknown): MicrophoneError {
  const { name, message } = cause as { name?: string; message?: string };
  switch (name) {
    case "NotFoundError":
    case "OverconstrainedError":
      return new MicrophoneError("missing", message || "microphone not found");
    case "NotAllowedError":
    case "SecurityError":
      if (!isSecureContext) return new MicrophoneError("insecure", message || "insecure origin");
      return new MicrophoneError("denied", message || "microphone permission denied");
    default: // NotReadableError, AbortError
      return new MicrophoneError("busy", message || "microphone is not readable");
  }
}

export function listMicrophones(): Promise<AudioDevice[]> {
  return listDevices("audioinput");
}

/** Empty where speakers cannot be told apart (Safari). */
export function listSpeakers(): Promise<AudioDevice[]> {
  return listDevices("audiooutput");
}

/** Whether `Room.setSpeaker` works in this browser. */
export function canSelectSpeaker(): boolean {
  return typeof HTMLMediaElement !== "undefined" && "setSinkId" in HTMLMediaElement.prototype;
}

/** Returns `unknown` if the browser cannot query the permission. */
export async function microphonePermission(): Promise<"granted" | "denied" | "prompt" | "unknown"> {
  try {
    return (await navigator.permissions.query({ name: "microphone" as PermissionName })).state;
  } catch {
    return "unknown";
  }
}

/** Listens for `devicechange`. Returns a function that removes the listener. */
export function onDevicesChanged(listener: () => void): () => void {
  const devices = navigator.mediaDevices;
  devices?.addEventListener("devicechange", listener);
  return () => devices?.removeEventListener("devicechange", listener);
}

/** The audio track of what a caller passes as its microphone. */
export function trackOf(microphone: MediaStreamTrack | MediaStream | false | undefined): MediaStreamTrack | null {
  if (!microphone) return null;
  return "getAudioTracks" in microphone ? (microphone.getAudioTracks()[0] ?? null) : microphone;
}
