import type { ClientOptions, Ended } from "../core/options.js";
import type { BroadcastStatus, LeaveReason, Message, Participant, RunningRecording, Slot } from "../core/protocol.js";
import type { EncryptionOptions, EncryptionStatus } from "../encryption/options.js";
import type { CameraError } from "./camera.js";
import type { MicrophoneError } from "./microphone.js";
import type { VideoQuality } from "./transport/counters.js";

export interface JoinOptions extends EncryptionOptions {
  /**
   * `true` opens the default microphone with voice constraints; `join` rejects with a `MicrophoneError` if that fails.
   * Absent or `false` joins without one until `setMicrophone` or `setMuted(false)`. A track you pass in is never
   * stopped or replaced. A track the room opened is stopped by `leave` and replaced if its device is unplugged.
   */
  microphone?: MediaStreamTrack | MediaStream | boolean;
  /** The device that `microphone: true` opens, from `listMicrophones`. The default one is used if it is missing. */
  microphoneId?: string | undefined;
  /** Number of audio slots (simultaneous speakers), 10 by default; `0` for none. Capped by `limits.slots`. */
  slots?: number;
  /** Begin muted. */
  muted?: boolean;
  /** Start in music mode. See `Room.setMusic`. */
  music?: boolean;
  /**
   * Number of video slots: 2 for a call, at most 12. Any number, even `0`, puts video in the first offer so that it
   * starts sooner; otherwise it is negotiated on demand. The server may allow fewer or none.
   */
  video?: number;
  /** An access token for this room. It replaces the client's, once the previous room is left. */
  token?: NonNullable<ClientOptions["token"]>;
  /** Moves a call here from the tab or device that placed or answered it. */
  takeOver?: boolean;
  /**
   * `Room.claim` of the previous page, for an exclusive client's join after a reload. If the user has entered voice
   * elsewhere since, the join rejects with `conflict` and that room in `data.elsewhere`.
   */
  claim?: number | undefined;
  /** Cancels the join, which then rejects with `closed`. It has no effect once `join` has resolved. */
  signal?: AbortSignal;
  /** @internal When the user asked for the join, in Unix milliseconds. See `ClientOptions.muteAfterAbsence`. */
  requestedAt?: number | undefined;
  /** @internal No audio output is opened until it has resolved. */
  playbackDelay?: Promise<void>;
}

/**
 * State of the media connection.
 * - `none`: no media was requested, or WebRTC is unavailable
 * - `connecting`, `connected`
 * - `disconnected`: lost and recovering
 * - `failed`: could not connect; retried with backoff
 */
export type MediaState = "none" | "connecting" | "connected" | "disconnected" | "failed";

/**
 * Why media is not connected:
 * - `blocked`: it never connected; UDP and TCP to the server's media ports are probably blocked
 * - `lost`: it was connected before
 * - `rejected`: the server rejected the offer
 * - `unsupported`: WebRTC is unavailable or disabled
 */
export type MediaProblem = "blocked" | "lost" | "rejected" | "unsupported";

/**
 * Voice over a WebSocket, for when WebRTC does not connect:
 * - `unused`: it is not needed, or the server does not offer it
 * - `active`: voice travels this way. No video is sent or received, and a camera or screen that is on waits for WebRTC
 * - `unsupported`: it is needed, but this browser has no Opus in WebCodecs
 */
export type WebSocketVoice = "unused" | "active" | "unsupported";

export type QualityScore = "good" | "fair" | "poor" | "lost";

export type { VideoQuality };

/**
 * Connection statistics for the last two seconds, or eight while a good connection without video is silent or its page
 * is hidden. Unmeasured values are undefined.
 */
export interface ConnectionQuality {
  /** Audio quality. */
  readonly score: QualityScore;
  /** Round-trip time in milliseconds, of the media path if known, otherwise of signaling. */
  readonly roundTrip: number | undefined;
  /** Fraction of packets lost in the worse direction. */
  readonly loss: number | undefined;
  /** Fraction of upstream packets lost, as reported by the server. */
  readonly lossUp?: number | undefined;
  /** Milliseconds, the worst of what is received (RFC 3550, section 6.4.1). */
  readonly jitter: number | undefined;
  /** Fraction of played audio that was concealed. */
  readonly concealment: number | undefined;
  /** Of the largest video that is received; undefined while there is none. */
  readonly video?: VideoQuality | undefined;
}

/**
 * Whether a remote camera or screen arrives, and why not.
 * - `off`: the participant does not publish it
 * - `receiving`: the track of `videoOf` shows it
 * - `loading`: it is on its way. Hide the track, which may still show another video or an outdated frame.
 * - `not_watched`: it is not in the list given to `watch`
 * - `no_slot`: other videos occupy all slots, or voice uses a WebSocket, which has none
 * - `bandwidth`: the server paused it, because our connection is too slow
 * - `codec`: this browser cannot decode it
 */
export type VideoStatus = "off" | "receiving" | "loading" | "not_watched" | "no_slot" | "bandwidth" | "codec";

export interface LevelingOptions {
  /** Selects participants whose audio is left alone, such as those who play music. */
  except?: (participant: Participant) => boolean;
}

export interface HistoryOptions {
  /** Only what comes before this `seq`. */
  before?: number;
  /** Only what comes after this `seq`. */
  after?: number;
  /** At most so many, up to 200. */
  limit?: number;
}

/** What did not work while the page was hidden. */
export interface Missed {
  /** The user was unmuted, and nobody heard them. See `Publishing.systemMuted`. */
  readonly microphone: boolean;
  /** The browser froze the page, so the user did not hear the room. */
  readonly playback: boolean;
}

/** What `room.left` says: a `LeaveReason`, or why the client ended. */
export type RoomLeftReason = LeaveReason | Ended["reason"] | "closed";

export type RoomEvents = {
  participantJoined: (participant: Participant) => void;
  participantUpdated: (participant: Participant, before: Participant) => void;
  participantLeft: (participant: Participant, reason: LeaveReason) => void;
  /** The participant list changed. Emitted once per update or snapshot. */
  participants: () => void;
  /** The room was locked or unlocked. */
  locked: (locked: boolean) => void;
  /** `Room.encryption` has changed. */
  encryption: (status: EncryptionStatus) => void;
  /** The call has become a group call; see `Room.isGroupCall`. */
  groupCall: () => void;
  /** A host has changed `Room.key`, and so the link. `by` is their user ID. Store the key: the old one is refused. */
  key: (key: string, by: string) => void;
  /** A recording started or stopped. */
  recording: (recording: RunningRecording | undefined) => void;
  /** A broadcast started or stopped, or its number of listeners changed. */
  broadcast: (status: BroadcastStatus | undefined) => void;
  /** A message that was sent since we joined; one's own too. Each comes once, even if its `seq` changes later. */
  message: (message: Message) => void;
  /** `messages` has changed: a new one, older ones from the history, or a new order after a network partition. */
  messages: () => void;
  /** A participant started or stopped a voice whisper. Only in rooms configured to show this. */
  whispering: (participantId: string, whispering: boolean) => void;
  slots: (slots: readonly Slot[]) => void;
  /** `Room.mediaState`, `mediaProblem` or `webSocketVoice` has changed. */
  media: (state: MediaState, problem: MediaProblem | undefined) => void;
  speaking: (participantId: string, speaking: boolean) => void;
  playbackBlocked: (blocked: boolean) => void;
  /**
   * Our audio exceeds the room's bitrate cap of `most` kbit/s and the server is dropping packets. This client respects
   * `Room.soundQuality`, so the cause is another sender.
   */
  soundThinned: (most: number) => void;
  /** The local mute state changed, possibly by a host. */
  muted: (muted: boolean) => void;
  /** The microphone was set, replaced or lost. If lost, the track is null, `error` is set and we are muted. */
  microphone: (track: MediaStreamTrack | null, error: MicrophoneError | undefined) => void;
  /** A track returned by `Room.videoOf` was added, removed or replaced. */
  video: () => void;
  /** `Room.videoStatus` or `isVideoDelayed` may have changed. `participants` reports the changes from and to `off`. */
  videoStatus: () => void;
  /** The camera was set, replaced or lost. If lost, the track is null and `error` is set. */
  camera: (track: MediaStreamTrack | null, error: CameraError | undefined) => void;
  /** The screen share changed. Null when it ends, including through the browser's UI. */
  screen: (stream: MediaStream | null) => void;
  /** `Room.publishing` may have changed. It precedes the event of the change itself, such as `muted`. */
  publishing: () => void;
  quality: (quality: ConnectionQuality) => void;
  /** The page is visible again, and something did not work meanwhile. Tell the user. */
  returned: (missed: Missed) => void;
  /** The room's final event. `why` is set unless the user or the application has left it. */
  left: (reason: RoomLeftReason, why?: Ended) => void;
};
