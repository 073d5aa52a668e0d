import { Emitter } from "./core/emitter.js";
import type { Slot } from "./core/protocol.js";
import type { RoomAudio } from "./media/audio.js";
import type { CameraOptions } from "./media/camera.js";
import type { HeldBack } from "./media/held-back.js";
import type { MicrophoneOptions } from "./media/microphone.js";
import type {
  ConnectionQuality,
  LevelingOptions,
  MediaProblem,
  MediaState,
  RoomEvents,
  VideoStatus,
  WebSocketVoice,
} from "./media/room-options.js";
import type { ScreenMode, ShareScreenOptions } from "./media/screen.js";
import type { Video } from "./media/video.js";
import type { WatchedVideo } from "./media/watch-list.js";

/** The part of `Room` that controls the microphone, camera, screen share and playback. */
export abstract class RoomMedia extends Emitter<RoomEvents> {
  /** @internal Called after changes of deafen, volumes and encryption, which apply to voice whispers too. */
  onhearing: () => void = () => {};
  /** @internal */
  protected abstract readonly audio: RoomAudio;
  /** @internal */
  protected abstract readonly video: Video;

  /** @internal Emits `publishing`. */
  abstract publishingChanged(): void;

  /** @internal Throws once the room has been left. */
  protected abstract assertJoined(): void;

  get slots(): readonly Slot[] {
    return this.audio.media.slots;
  }

  get mediaState(): MediaState {
    return this.audio.media.state;
  }

  get mediaProblem(): MediaProblem | undefined {
    return this.audio.media.problem;
  }

  /** Whether voice travels over a WebSocket, which has no video. Changes emit `media`. */
  get webSocketVoice(): WebSocketVoice {
    return this.audio.media.webSocketVoice;
  }

  get deafened(): boolean {
    return this.audio.media.listening.deafened;
  }

  get microphone(): MediaStreamTrack | null {
    return this.audio.microphone;
  }

  /** Microphone input level from 0 to 1, even while muted (for a "you are muted" hint). */
  get microphoneLevel(): number {
    return this.audio.microphoneLevel;
  }

  /** Whether the autoplay policy blocks audio. Call `resumePlayback` in a user gesture. */
  get playbackBlocked(): boolean {
    return this.audio.media.playbackBlocked;
  }

  /**
   * Replaces or removes the microphone track without interrupting the connection. The caller owns the track. If it
   * ends, `microphone` is emitted, and the participant is muted unless a listener sets another.
   */
  async setMicrophone(track: MediaStreamTrack | null): Promise<void> {
    this.assertJoined();
    await this.audio.setMicrophone(track);
  }

  /**
   * Acquires or switches the microphone. The room stops the track when it is replaced or on leaving, and falls back to
   * another device if it is unplugged. On failure, rejects with a `MicrophoneError` and changes nothing.
   */
  async acquireMicrophone(options?: MicrophoneOptions): Promise<void> {
    this.assertJoined();
    await this.audio.switchMicrophone(options);
  }

  /**
   * Switches music mode without a gap: stereo, quiet passages included, at the bitrate that `soundQuality` allows. Use
   * a suitable track, such as from `acquireMicrophone({ music: true })`.
   */
  async setMusic(music: boolean): Promise<void> {
    await this.audio.setMusic(music);
  }

  /** Whether the microphone is sent as music. */
  get music(): boolean {
    return this.audio.media.music;
  }

  /**
   * Receives up to `slots` videos. The first call, or the first local camera or screen, renegotiates the connection
   * once; cameras and screens then start and stop without renegotiation. The slot count never shrinks. Rejects if the
   * server refuses.
   */
  async showVideo(slots: number): Promise<void> {
    this.assertJoined();
    await this.video.showVideo(slots);
  }

  /** The local camera track, or null while the camera is off. */
  get camera(): MediaStreamTrack | null {
    return this.video.camera;
  }

  /**
   * Publishes this track, or none, without interrupting the connection, and updates `participant.camera`. The caller
   * owns the track.
   */
  async setCamera(track: MediaStreamTrack | null): Promise<void> {
    this.assertJoined();
    await this.video.setCamera(track);
  }

  /**
   * Acquires or switches the camera. The room stops the track on `setCamera(null)`, on replacement and on leaving. On
   * failure, rejects with a `CameraError` and changes nothing.
   */
  async acquireCamera(options?: CameraOptions): Promise<void> {
    this.assertJoined();
    await this.video.acquireCamera(options);
  }

  /** The local screen share, including its audio, if any. */
  get screen(): MediaStream | null {
    return this.video.screen;
  }

  /**
   * Shares `stream`, which the caller owns, or prompts for a screen, which needs a user gesture. Updates
   * `participant.screen`. Ends with `stopScreen` or the browser's stop button. Rejects with a `ScreenError`.
   */
  async shareScreen(stream?: MediaStream, options?: ShareScreenOptions): Promise<void> {
    this.assertJoined();
    await this.video.shareScreen(stream, options);
  }

  /** Chooses between sharp text (the default) and smooth motion, for the current screen share and later ones. */
  setScreenMode(mode: ScreenMode): Promise<void> {
    return this.video.setScreenMode(mode);
  }

  async stopScreen(): Promise<void> {
    await this.video.stopScreen();
  }

  /**
   * Returns a remote video track, or null. Play it in a muted `<video>`. Slots reuse their tracks for other
   * participants, so call this again on each `video` event. `participant.camera` may change slightly earlier.
   */
  videoOf(participantId: string, source: "camera" | "screen"): MediaStreamTrack | null {
    return this.video.of(participantId, source);
  }

  /**
   * Chooses the videos to receive, most important first: the first that are live get the slots and the bandwidth. `[]`
   * stops all video. With `null`, the default, the server chooses: screens, then recent speakers. Call it as often as
   * the layout changes; the latest list is sent, also after reconnecting. Only the first 100 videos count. Older
   * servers ignore it. Throws a `TypeError` for an invalid entry.
   */
  watch(videos: readonly WatchedVideo[] | null): void {
    this.video.watch(videos);
  }

  /** Returns whether a remote video arrives, or why not. Changes emit `videoStatus`. */
  videoStatus(participantId: string, source: "camera" | "screen"): VideoStatus {
    return this.video.status(participantId, source);
  }

  /** Whether a remote screen arrives several seconds late, because our connection is slow. Changes emit `videoStatus`. */
  isVideoDelayed(participantId: string, source: "camera" | "screen"): boolean {
    return this.video.isDelayed(participantId, source);
  }

  /** @internal Diverts the microphone to `Asides`. */
  holdBack(): HeldBack | undefined {
    return this.audio.holdBack();
  }

  /** Ducks the room's audio, such as during a voice whisper. */
  setLowered(lowered: boolean): void {
    this.audio.media.setLowered(lowered);
  }

  /** Places each voice at its own position between left and right. Meant for headphones. */
  setStereoPlacement(placed: boolean): void {
    this.audio.setStereoPlacement(placed);
  }

  /** Silences playback. Does not mute the microphone. */
  setDeafened(deafened: boolean): void {
    this.audio.media.setDeafened(deafened);
    this.onhearing();
    this.publishingChanged();
  }

  /**
   * Sets a participant's volume, from 0 to 2, until the room is left. Values above 1 amplify. It applies to their
   * screen audio too, unless `setScreenVolume` has set that.
   */
  setVolume(participantId: string, volume: number): void {
    this.audio.setVolume(participantId, volume);
    this.onhearing();
  }

  volume(participantId: string): number {
    return this.audio.volume(participantId);
  }

  /**
   * Sets the volume of a participant's screen audio alone, from 0 to 2. With `null`, it follows `setVolume` again. At 0,
   * the server stops sending it.
   */
  setScreenVolume(participantId: string, volume: number | null): void {
    this.audio.setScreenVolume(participantId, volume);
  }

  screenVolume(participantId: string): number {
    return this.audio.screenVolume(participantId);
  }

  /**
   * Slowly lowers loud speakers and raises quiet ones, by up to 9 dB on top of `setVolume`. Off by default. Voices are
   * raised only where that cannot cause echo: in Chromium and Firefox on desktops. Screen audio and the mix of a large
   * room are not leveled.
   */
  setLeveling(enabled: boolean, options: LevelingOptions = {}): void {
    this.audio.setLeveling(enabled, options);
  }

  /** @internal */
  volumeOfUser(user: string): number {
    return this.audio.volumeOfUser(user);
  }

  /**
   * Selects an output device from `listSpeakers`, or the system default if empty. Rejects with `unsupported` unless
   * `canSelectSpeaker`.
   */
  setSpeaker(deviceId: string): Promise<void> {
    return this.audio.setSpeaker(deviceId);
  }

  resumePlayback(): Promise<void> {
    return this.audio.resumePlayback();
  }

  /** Smoothed audio level from 0 to 1. Suitable for polling in requestAnimationFrame. */
  level(participantId: string): number {
    return this.audio.level(participantId);
  }

  /** Stays true across short pauses between words. */
  isSpeaking(participantId: string): boolean {
    return this.audio.isSpeaking(participantId);
  }

  /** Returns the latest sample. Quality is sampled every two seconds. */
  quality(): Promise<ConnectionQuality> {
    return this.audio.quality();
  }
}
