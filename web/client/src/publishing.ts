import type { Participant, Source, User } from "./core/protocol.js";

/** What a room has of the user's devices, and who receives it. It is replaced, never mutated. */
export interface Publishing {
  readonly microphone: MediaStreamTrack | null;
  readonly camera: MediaStreamTrack | null;
  readonly screen: MediaStream | null;
  readonly muted: boolean;
  /** The screen has audio, which a mute keeps from everyone. See `ClientOptions.separateScreenAudio`. */
  readonly screenAudioMuted: boolean;
  readonly deafened: boolean;
  /**
   * The users who can receive each source: nobody, the room's other participants, or those of a voice whisper. A
   * recording, a broadcast and captions get what the room gets; see `Room.recording`, `broadcast` and `captions`.
   */
  readonly audience: Readonly<Record<Source, readonly User[]>>;
  /** Everything was turned off after a long absence, and nothing is on again. See `ClientOptions.muteAfterAbsence`. */
  readonly afterAbsence: boolean;
  /**
   * A phone has muted the microphone of a hidden page. The others see the user as muted, and the user hears a sound.
   * `muted` stays as it is, and they are heard again once the page is visible.
   */
  readonly systemMuted?: boolean;
}

export interface PublishingFacts extends Omit<Publishing, "audience" | "screenAudioMuted"> {
  /** The server exempts screen audio from `muted`. */
  readonly separate: boolean;
  readonly self: Participant;
  readonly participants: ReadonlyMap<string, Participant>;
  /** False after leaving, and while encryption stops the media. */
  readonly sends: boolean;
  /** Those who hear the microphone instead of the room, or undefined if the room gets it. */
  readonly whisperTo: readonly User[] | undefined;
}

export function publishingOf({
  self,
  participants,
  sends,
  whisperTo,
  separate,
  ...state
}: PublishingFacts): Publishing {
  let others: readonly User[] | undefined;
  const room = (sent: unknown): readonly User[] => {
    if (!sent || !sends || self.role === "listener" || self.timedOut) return [];
    return (others ??= [...participants.values()]
      .filter(({ id }) => id !== self.id)
      .map(({ user, name }) => ({ id: user, name })));
  };
  const audible = !state.muted && !state.systemMuted && !self.serverMuted;
  const screenAudio = Boolean(state.screen?.getAudioTracks().length);
  const screenAudioMuted = screenAudio && (self.serverMuted === true || (state.muted && !separate));
  const audience = {
    microphone: whisperTo ?? room(audible && state.microphone),
    camera: room(state.camera),
    screen: room(state.screen),
    screen_audio: room(screenAudio && !screenAudioMuted),
  };
  return { ...state, screenAudioMuted, audience };
}
