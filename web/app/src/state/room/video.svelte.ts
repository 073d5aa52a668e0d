import {
  canShareScreen,
  type Participant,
  type QualityScore,
  type ScreenMode,
  type VideoQuality,
  type VideoStatus,
} from "@hubbub/client";
import { deviceWords } from "../../i18n/device-words";
import type { BlockFilter } from "../app/block-filter.svelte";
import { toCaptureError } from "../app/capture.svelte";
import type { Page } from "../app/page.svelte";
import type { VoiceRoom } from "../app/voice-client";
import { hasOnlyVoice } from "./attributes";
import { LivePublishing } from "./publishing.svelte";
import { VideoChoices } from "./video-choices.svelte";

export type VideoSource = "camera" | "screen";

const sources = ["camera", "screen"] as const;

/** Maximum received video tracks in a room. */
const roomVideoSlots = 8;

/** Local and remote cameras and screen shares in a room. */
export class Video {
  /** The local camera track while published. */
  readonly camera = $derived.by(() => this.#publishing.now.camera);
  readonly screen = $derived.by(() => this.#publishing.now.screen);
  /** The camera is being opened. */
  cameraOpening = $state(false);
  /** Measured on received video over the last two seconds. */
  quality = $state.raw<VideoQuality>();
  readonly canShare = canShareScreen();
  readonly choices: VideoChoices;

  /** Incremented when a remote track or its status changes. */
  #changes = $state(0);
  /** The selected presenter if there are several. */
  #chosen = $state("");
  readonly #page: Page;
  readonly #room: VoiceRoom;
  readonly #publishing: LivePublishing;
  readonly #people: () => readonly Participant[];
  /** The user has asked for the camera while video was blocked. */
  #wantedCamera = $state(false);
  #requested: boolean;
  #closed = false;
  readonly #stops: (() => void)[];

  /** Remote participants whose screen the user watches, and those whose screen they do not. */
  readonly screens = $derived.by(() =>
    this.#people().filter((person) => !this.#isOwn(person) && this.isShown(person, "screen")),
  );
  readonly stoppedScreens = $derived.by(() =>
    this.#people().filter((person) => this.status(person, "screen") === "not_watched"),
  );
  /** The participant whose screen is featured. */
  readonly presenter = $derived.by(() => this.screens.find(({ id }) => id === this.#chosen) ?? this.screens[0]);

  /**
   * `people` lists everyone, the local participant first. `requested` is true if the room was joined with video, as
   * calls are.
   */
  constructor(
    page: Page,
    room: VoiceRoom,
    people: () => readonly Participant[],
    requested: boolean,
    blockFilter: BlockFilter,
  ) {
    this.#page = page;
    this.#room = room;
    this.#people = people;
    this.#requested = requested;
    this.choices = new VideoChoices(page.preferences, blockFilter);
    this.#publishing = new LivePublishing(room);
    // The settings can open a camera for a preview.
    page.camera.onreplaced = (track) => void (this.camera && this.#publishCamera(track));
    this.#stops = [
      () => (page.camera.onreplaced = () => {}),
      this.#publishing.close,
      room.on("video", () => void this.#changes++),
      room.on("videoStatus", () => void this.#changes++),
      room.on("media", () => void this.#changes++),
      room.on("camera", (track, error) => {
        if (track) page.camera.error = null;
        else if (!error) page.camera.close();
        if (!error) return;
        page.camera.lost(toCaptureError(error));
        page.toasts.show(page.language.t.video.cameraLost);
      }),
      room.on("quality", ({ video }) => (this.quality = video)),
    ];
  }

  /** The track to render, or null to show the avatar. The local screen share has a preview of its own. */
  of(person: Participant, source: VideoSource): MediaStreamTrack | null {
    if (this.#isOwn(person)) return source === "camera" ? this.camera : null;
    void this.#changes;
    // The participant's flag clears before the last frames arrive.
    return this.isShown(person, source) ? this.#room.videoOf(person.id, source) : null;
  }

  /** Whether the layout has a place for this video. That does not wait for its track, which is sent only if it has. */
  isShown(person: Participant, source: VideoSource): boolean {
    if (this.#isOwn(person)) return source === "camera" && this.camera !== null;
    return person[source] && this.choices.watches(person, source);
  }

  /** Render the track only while it is `receiving`. `not_watched` is the user's own choice. */
  status(person: Participant, source: VideoSource): VideoStatus {
    if (this.#isOwn(person)) return this.isShown(person, source) ? "receiving" : "off";
    if (!this.choices.isOffered(person, source)) return "off";
    if (!this.choices.watches(person, source)) return "not_watched";
    void this.#changes;
    const status = this.#room.videoStatus(person.id, source);
    // The video was out of sight, and is about to be requested.
    return status === "not_watched" ? "loading" : status;
  }

  /** The localized reason why a video that is on is absent; empty if it is there or on its way. */
  whyAbsent(person: Participant, source: VideoSource): string {
    const reasons: Partial<Record<VideoStatus, string>> = this.#page.language.t.video.absent;
    const status = this.status(person, source);
    if (status === "no_slot" && this.isBlocked) return deviceWords(this.#page.language.locale).noVideoShort;
    return reasons[status] ?? "";
  }

  /** Whether the video is on display, but several seconds late. */
  isDelayed(person: Participant, source: VideoSource): boolean {
    return this.status(person, source) === "receiving" && this.#room.isVideoDelayed(person.id, source);
  }

  /** The user's connection quality, given that of their audio. It is not good while it pauses or delays a video. */
  ownQuality(audio: QualityScore | undefined): QualityScore | "unknown" {
    if (audio !== "good") return audio ?? "unknown";
    const isLimited = (person: Participant) =>
      sources.some((source) => this.status(person, source) === "bandwidth" || this.isDelayed(person, source));
    return this.#people().some(isLimited) ? "fair" : "good";
  }

  /** Whether the connection carries only voice. */
  get isBlocked(): boolean {
    void this.#changes;
    return this.#room.webSocketVoice === "active";
  }

  /** Whether that keeps somebody's video from the user, or theirs from the others. */
  get isMissed(): boolean {
    const isOn = ({ camera, screen }: Participant) => camera || screen;
    const isOwnMissed = this.camera !== null || this.screen !== null || this.#wantedCamera;
    return this.isBlocked && (isOwnMissed || this.#people().some(isOn));
  }

  /** The participants whose connection keeps the user's camera or screen from them. */
  get unreached(): Participant[] {
    const isSending = !this.isBlocked && (this.camera !== null || this.screen !== null);
    return isSending ? this.#people().filter((person) => !this.#isOwn(person) && hasOnlyVoice(person)) : [];
  }

  /** The localized reason why the user cannot publish; empty if they can. What is on already waits for WebRTC. */
  refusal(source: VideoSource): string {
    const isBlocked = this.isBlocked && this[source] === null;
    return this.#prohibition(source) || (isBlocked ? deviceWords(this.#page.language.locale).noVideo : "");
  }

  #prohibition(source: VideoSource): string {
    void this.#people();
    if (this.#room.self.timedOut) return this.#page.language.t.safety.inTimeout;
    if (this.#room.self.role !== "listener") return "";
    const { voice } = this.#page.language.t;
    return source === "camera" ? voice.cameraWhileListening : voice.screenWhileListening;
  }

  /** Stops the camera and screen share. */
  async stopPublishing(): Promise<void> {
    await Promise.all([this.camera && this.#cameraOff(), this.screen && this.#attempt(this.#room.stopScreen())]);
  }

  choose(person: Participant): void {
    this.#chosen = person.id;
  }

  /** Subscribes to video once anyone publishes it. Call when the roster changes. */
  async follow(people: readonly Participant[]): Promise<void> {
    if (this.#requested || !people.some((person) => person.camera || person.screen)) return;
    this.#requested = true;
    try {
      await this.#room.showVideo(roomVideoSlots);
    } catch {
      this.#requested = false; // retried on the next change
    }
  }

  async toggleCamera(): Promise<void> {
    if (this.cameraOpening) return;
    if (this.camera) await this.#cameraOff();
    else await this.cameraOn();
  }

  async cameraOn(): Promise<void> {
    const { camera, toasts } = this.#page;
    const deniedReason = this.refusal("camera");
    if (deniedReason) {
      if (!this.camera) camera.close(); // a call's preview has opened it
      // The banner says why video is blocked.
      if (this.#prohibition("camera")) toasts.show(deniedReason);
      else this.#wantedCamera = true;
      return;
    }
    this.cameraOpening = true;
    try {
      const track = await camera.ready();
      if (!track && camera.error && !this.#closed) this.#page.dialog.open = "camera";
      await this.#publishCamera(track);
    } finally {
      this.cameraOpening = false;
    }
  }

  /** Switches to another camera. */
  async useCamera(deviceId: string): Promise<void> {
    const { camera, preferences } = this.#page;
    if (this.camera) await this.#publishCamera(await camera.choose(deviceId));
    else preferences.camera = deviceId;
  }

  /** Whether to offer `flip`, which phones get instead of a device list. */
  get mayFlip(): boolean {
    return this.camera !== null && this.#page.devices.cameras.length > 1 && matchMedia("(pointer: coarse)").matches;
  }

  /** Switches between front and rear camera. */
  async flip(): Promise<void> {
    if (this.cameraOpening) return;
    this.cameraOpening = true;
    try {
      const track = await this.#page.camera.flip();
      // The previous camera is already closed.
      if (track) await this.#publishCamera(track);
      else await this.#cameraOff();
    } finally {
      this.cameraOpening = false;
    }
  }

  async toggleScreen(): Promise<void> {
    if (this.screen) return this.#attempt(this.#room.stopScreen());
    const deniedReason = this.refusal("screen");
    if (deniedReason) return this.#page.toasts.show(deniedReason);
    void this.#room.setScreenMode(this.#page.preferences.screenMode); // not awaited: the picker needs the gesture
    await this.#attempt(this.#share(true));
  }

  useScreenMode(mode: ScreenMode): Promise<void> {
    this.#page.preferences.screenMode = mode;
    return this.#attempt(this.#room.setScreenMode(mode));
  }

  close(): void {
    this.#closed = true;
    for (const stop of this.#stops.splice(0)) stop();
  }

  #isOwn(person: Participant): boolean {
    return person.id === this.#people()[0]?.id;
  }

  /** If audio cannot start, the browser fails the whole request, so the user is offered a share without. */
  async #share(audio: boolean): Promise<void> {
    try {
      await this.#room.shareScreen(undefined, { audio });
    } catch (error) {
      const { confirmation, language, toasts } = this.#page;
      const { reason, message = "" } = error as { reason?: string; message?: string };
      // Chromium's message when macOS denies screen recording: "Permission denied by system".
      if (isCancelled(error))
        return message.includes("by system") ? toasts.show(language.t.video.shareBlocked) : undefined;
      if (reason !== "failed") throw error;
      if (!audio) return toasts.show(language.t.video.shareFailed);
      const agreed = await confirmation.ask({ ...language.t.video.withoutAudio, testid: "share-without-audio" });
      if (agreed && !this.#closed && !this.refusal("screen")) await this.#share(false);
    }
  }

  async #publishCamera(track: MediaStreamTrack | null): Promise<void> {
    if (!track) return;
    if (this.#closed || this.#prohibition("camera")) return this.#page.camera.close();
    await this.#attempt(this.#room.setCamera(track));
    if (!this.camera) this.#page.camera.close();
  }

  #cameraOff(): Promise<void> {
    const done = this.#room.setCamera(null);
    this.#page.camera.close();
    return this.#attempt(done);
  }

  #attempt(request: Promise<void>): Promise<void> {
    return this.#page.attempt(
      request.catch((error: unknown) => {
        if ((error as { reason?: unknown }).reason !== "unsupported") throw error;
        this.#page.toasts.show(this.#page.language.t.video.unavailable);
      }),
    );
  }
}

function isCancelled(error: unknown): boolean {
  const { name, reason } = error as { name?: string; reason?: string };
  return reason === "denied" || name === "NotAllowedError" || name === "AbortError";
}
