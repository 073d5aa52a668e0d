import { acquireCamera, CameraError, replacementCamera, type CameraOptions } from "./camera.js";
import { Capture } from "./capture.js";
import { HubbubError } from "../core/errors.js";
import type { Media } from "./media.js";
import type { RoomEvents, VideoStatus } from "./room-options.js";
import { RemoteVideo, type VideoSource } from "./remote-video.js";
import type { Participant, Slot } from "../core/protocol.js";
import { ScreenShare, type ScreenMode, type ShareScreenOptions } from "./screen.js";
import { SlotHandover } from "./slot-handover.js";
import { WatchList, type WatchedVideo, type WatchListHandlers } from "./watch-list.js";

/** The video state signaled to other participants. */
export type VideoState = Record<VideoSource, boolean>;

export interface VideoHandlers {
  /** Ensures a media connection, even for a text-only participant. */
  connect: () => Promise<void>;
  update: (shown: Partial<VideoState>) => Promise<unknown>;
  watch: WatchListHandlers["send"];
  participant: (id: string) => Participant | undefined;
  emit: <K extends keyof RoomEvents>(event: K, ...args: Parameters<RoomEvents[K]>) => void;
}

/** Milliseconds between checks of the size of the local tracks. */
const SIZE_POLL = 1_000;

/** A room's video: local camera and screen share, and remote tracks. */
export class Video {
  readonly #media: Media;
  readonly #handlers: VideoHandlers;
  readonly #camera: Capture<CameraOptions, CameraError>;
  readonly #screen: ScreenShare;
  readonly #remote: RemoteVideo;
  readonly #watched: WatchList;
  readonly #handover: SlotHandover;
  /** The video slots as last reported by `videoStatus`, serialized. */
  #reportedSlots = "[]";
  /** The local state, and the state last signaled to the server. */
  readonly #local: VideoState = { camera: false, screen: false };
  #published: VideoState = { camera: false, screen: false };
  #publishing: Promise<void> | undefined;
  #sizePoll: ReturnType<typeof setInterval> | undefined;
  /** The latest local change per source. */
  #applied: Record<VideoSource, Promise<void>> = { camera: Promise.resolve(), screen: Promise.resolve() };

  constructor(media: Media, handlers: VideoHandlers) {
    this.#media = media;
    this.#handlers = handlers;
    this.#camera = new Capture<CameraOptions, CameraError>({
      acquire: acquireCamera,
      replacement: replacementCamera,
      ended: () => new CameraError("missing", "the track ended"),
      changed: (track, error) => {
        this.#apply("camera");
        handlers.emit("camera", track, error);
      },
    });
    this.#screen = new ScreenShare((stream) => {
      this.#apply("screen");
      handlers.emit("screen", stream);
    });
    this.#remote = new RemoteVideo(
      () => {
        handlers.emit("video");
        handlers.emit("videoStatus");
      },
      (id) => handlers.participant(id)?.screen === true,
    );
    this.#handover = new SlotHandover({
      csrcOf: (id) => handlers.participant(id)?.csrc,
      wantsScreen: (id) => handlers.participant(id)?.screen === true && this.#watched.includes(id, "screen"),
      completed: () => handlers.emit("videoStatus"),
    });
    this.#watched = new WatchList({
      send: handlers.watch,
      // Such a node would receive all layers all the time, and takes the pauses of a slow one for its end.
      unsupported: () => media.videoTransceivers?.setLayers("screen", "best"),
    });
  }

  get camera(): MediaStreamTrack | null {
    return this.#camera.track;
  }

  get screen(): MediaStream | null {
    return this.#screen.stream;
  }

  /** Ids of the video tracks being received. */
  get trackIds(): ReadonlySet<string> {
    return this.#remote.trackIds;
  }

  of(participant: string, source: VideoSource): MediaStreamTrack | null {
    return this.#remote.of(participant, source);
  }

  watch(videos: readonly WatchedVideo[] | null): void {
    if (!this.#watched.set(videos)) return;
    this.#handover.watchedChanged();
    this.#handlers.emit("videoStatus");
  }

  setMutedScreens(participants: readonly string[]): void {
    this.#watched.setMutedScreens(participants);
  }

  isDelayed(participant: string, source: VideoSource): boolean {
    return this.#remote.slotOf(participant, source)?.delayed === true;
  }

  status(participant: string, source: VideoSource): VideoStatus {
    const slot = this.#remote.slotOf(participant, source);
    const track = this.of(participant, source);
    if (!track && !this.#handlers.participant(participant)?.[source]) return "off";
    if (!this.#watched.includes(participant, source)) return "not_watched";
    if (!this.#carriesVideo) return "no_slot";
    if (slot?.paused) return slot.paused;
    if (track) return this.#handover.isPending(track) ? "loading" : "receiving";
    return !slot && this.#remote.full ? "no_slot" : "loading";
  }

  async showVideo(slots: number): Promise<void> {
    await this.#media.showVideo(slots);
    // A new connection includes video in its first offer.
    await this.#handlers.connect();
  }

  async setCamera(track: MediaStreamTrack | null): Promise<void> {
    this.#camera.set(track, false);
    await this.#applied.camera;
  }

  async acquireCamera(options: CameraOptions = {}): Promise<void> {
    try {
      await this.#camera.open(options);
    } catch (error) {
      // Phones open one camera at a time, so release the current one first.
      if ((error as CameraError).reason !== "busy" || !this.#camera.owned) throw error;
      this.#camera.set(null, false);
      await this.#camera.open(options);
    }
    await this.#applied.camera;
  }

  async shareScreen(stream?: MediaStream, options?: ShareScreenOptions): Promise<void> {
    await this.#screen.share(stream, options);
    await this.#applied.screen;
  }

  async setScreenMode(mode: ScreenMode): Promise<void> {
    await this.#screen.setMode(mode);
    if (!this.screen) return;
    // The encoder is tuned when it gets a track.
    await this.#media.setTrack("screen", null);
    await this.#media.setTrack("screen", this.#screen.video);
  }

  async stopScreen(): Promise<void> {
    this.#screen.stop();
    await this.#applied.screen;
  }

  /** Stops the camera and the screen share, also one that is being opened. */
  stop(): void {
    this.#camera.set(null, false);
    this.#screen.stop();
  }

  setSlots(slots: readonly Slot[]): void {
    const video = slots.filter(({ kind }) => kind === "video");
    const completed = this.#handover.setSlots(video);
    this.#remote.setSlots(video);
    const serialized = JSON.stringify(video);
    if (serialized === this.#reportedSlots && !completed) return;
    this.#reportedSlots = serialized;
    this.#handlers.emit("videoStatus");
  }

  /** Applies a `layers` notification, which is about the newest connection. */
  setLayers(source: VideoSource, wanted: readonly number[], bitrate?: number): void {
    this.#media.videoTransceivers?.setLayers(source, wanted, bitrate);
  }

  attach(receivers: ReadonlyMap<string, RTCRtpReceiver>): void {
    this.#handover.attach(receivers);
    this.#remote.attach(receivers);
    this.#handlers.emit("videoStatus");
  }

  participantUpdated(now: Participant, before: Participant): void {
    const restarted = (["camera", "screen"] as const).filter(
      (source) => now[source] !== before[source] && this.#handover.restarted(now.id, source),
    );
    this.#remote.participantUpdated(now, before);
    if (restarted.length > 0) this.#handlers.emit("videoStatus");
  }

  /** The others would wait for video that a WebSocket does not carry, so it is announced only with WebRTC. */
  transportChanged(): void {
    if (this.camera ?? this.screen) this.#publish().catch(() => undefined); // the room was left
  }

  rosterChanged(): void {
    this.#remote.rosterChanged();
  }

  /** Reconciles with the server's state after joining, which may stem from a previous page or room instance. */
  joined({ camera, screen }: VideoState): void {
    this.#published = { camera, screen };
    this.#publish().catch(() => undefined); // the room was left
    if (this.#watched.used || this.screen) this.#watched.resend();
  }

  close(): void {
    this.#camera.close();
    this.#screen.close();
    this.#remote.close();
    this.#watched.close();
    this.#handover.close();
    clearInterval(this.#sizePoll);
  }

  /** Starts or stops sending the source, then signals the change. */
  #apply(source: VideoSource): void {
    clearInterval(this.#sizePoll);
    if (this.camera ?? this.screen)
      this.#sizePoll = setInterval(() => this.#media.videoTransceivers?.followSizes(), SIZE_POLL);
    const done = this.#send(source);
    this.#applied[source] = done;
    done.catch(() => undefined); // the caller awaits `#applied`
  }

  async #send(source: VideoSource): Promise<void> {
    const track = this.#track(source);
    this.#local[source] &&= track !== null;
    const sent = [this.#media.setTrack(source, track)];
    if (source === "screen") sent.push(this.#media.setTrack("screen_audio", this.#screen.audio));
    try {
      await Promise.all(sent);
      if (track) {
        await this.showVideo(0);
        if (this.#media.videoRejected) throw new HubbubError(0, "unsupported", "server rejected video");
        // The response reveals whether the node sends `layers`.
        if (source === "screen") this.#watched.resend();
        this.#local[source] = this.#track(source) !== null; // or it was turned off meanwhile
      }
    } catch (error) {
      if (track === this.#track(source)) {
        if (source === "camera") this.#camera.set(null, false);
        else this.#screen.stop();
      }
      throw error;
    }
    await this.#publish();
  }

  get #carriesVideo(): boolean {
    return this.#media.webSocketVoice !== "active";
  }

  #track(source: VideoSource): MediaStreamTrack | null {
    return source === "camera" ? this.camera : this.#screen.video;
  }

  /** Sends updates one at a time until the server's state matches. */
  #publish(): Promise<void> {
    this.#publishing ??= this.#update().finally(() => (this.#publishing = undefined));
    return this.#publishing;
  }

  async #update(): Promise<void> {
    for (;;) {
      const now = {
        camera: this.#local.camera && this.#carriesVideo,
        screen: this.#local.screen && (this.#carriesVideo || this.#screen.audio !== null),
      };
      const change: Partial<VideoState> = {};
      if (now.camera !== this.#published.camera) change.camera = now.camera;
      if (now.screen !== this.#published.screen) change.screen = now.screen;
      if (Object.keys(change).length === 0) return;
      await this.#handlers.update(change);
      this.#published = now;
    }
  }
}
