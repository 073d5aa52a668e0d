import type { Client } from "../client.js";
import type { Ended } from "../core/options.js";
import type { JoinOptions, RoomLeftReason } from "../media/room-options.js";
import type { Room } from "../room.js";

/** A `HubbubError`, or a device's error such as `MicrophoneError`. */
export type Failure = Error & { readonly reason: string };

/** What a seat needs of a `Room`. The optional members are missing in the client of an earlier release. */
export type SeatRoom = Pick<
  Room,
  | "name"
  | "key"
  | "self"
  | "on"
  | "leave"
  | "publishing"
  | "muted"
  | "setMuted"
  | "microphone"
  | "setMicrophone"
  | "camera"
  | "setCamera"
  | "screen"
  | "stopScreen"
  | "playbackBlocked"
  | "resumePlayback"
> & {
  readonly hasLeft?: boolean;
  readonly isGroupCall?: boolean;
  onmute?: (cause: "application" | "absence" | "host") => void;
};

/** What the controller needs of a `Client`. */
export type SeatClient<R extends SeatRoom> = Pick<
  Client,
  "on" | "state" | "user" | "grants" | "calls" | "call" | "answer" | "hangup"
> & {
  readonly room?: R | undefined;
  join(name: string, options: JoinOptions): Promise<R>;
};

/** How a front end opens devices. The seat decides whether and when. */
export interface Devices<R extends SeatRoom> {
  /** A microphone that the page has open already, as for a preview. The seat joins with it. */
  readonly preview?: { readonly track: MediaStreamTrack | null; close(): void };
  /** Gives the room a microphone, or rejects with the reason. */
  openMicrophone(room: R, deviceId?: string): Promise<void>;
  openCamera(room: R): Promise<void>;
}

/** What the user wants in one room or call. */
export interface SeatOptions extends Omit<JoinOptions, "signal" | "microphone"> {
  /**
   * By default, the microphone is opened once the user has joined, if their role lets them speak. With `true`, they also
   * leave again if that fails. `false` opens none, and a track is used as it is.
   */
  microphone?: MediaStreamTrack | MediaStream | boolean;
  /** Turns the camera on in this room or call, if the user's role allows it. */
  camera?: boolean;
}

/** How a seat's room has ended. `why` is set unless the user or the application has left it. */
export interface Departure {
  readonly reason: RoomLeftReason;
  readonly why?: Ended | undefined;
}
