import type { HubbubError } from "../core/errors.js";
import type { MicrophoneError } from "../media/microphone.js";
import type { RoomLeftReason } from "../media/room-options.js";
import type { Call, Caption, MovedEvent, Participant, Whisper } from "../core/protocol.js";
import type { Room } from "../room.js";

/** The element's events: `CustomEvent`s that do not bubble. */
export interface HubbubRoomEvents {
  /** Joined the room. */
  joined: CustomEvent<Room>;
  /** Left the room, voluntarily (`left`) or not. */
  left: CustomEvent<RoomLeftReason>;
  /** A host has moved the user, after `left` and `joined`. See `followMoves`. */
  moved: CustomEvent<MovedEvent>;
  /** `people` has changed. */
  people: CustomEvent<readonly Participant[]>;
  speaking: CustomEvent<{ readonly participant: Participant; readonly speaking: boolean }>;
  /** The mute state changed, possibly by a host. */
  muted: CustomEvent<boolean>;
  /** A caption arrived, while `captions` is on. It replaces an earlier one with the same `id`. */
  caption: CustomEvent<Caption>;
  /** A host has changed the key of the encrypted room. `roomKey` has the new one. Store it for the next visit. */
  key: CustomEvent<string>;
  /** A private message arrived. The element shows it unless the event is cancelled. Not emitted with `client`. */
  whisper: CustomEvent<Whisper & { readonly encrypted?: true }>;
  /** One of the user's calls rings or has changed. Taking it needs a `client`, with which this is not emitted. */
  call: CustomEvent<Call>;
  /** Joining, a move or opening the microphone failed. */
  failed: CustomEvent<HubbubError | MicrophoneError>;
}
