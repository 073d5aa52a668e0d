import { ActivityPoll } from "./activity-poll.js";
import { Capture } from "./capture.js";
import type { Hint } from "../connection/environment.js";
import { HubbubError } from "../core/errors.js";
import { Media, type MediaHandlers, type Prepared } from "./media.js";
import {
  acquireMicrophone,
  canSelectSpeaker,
  MicrophoneError,
  sameProcessing,
  type MicrophoneOptions,
} from "./microphone.js";
import { Leveling } from "./leveling.js";
import type { ConnectionQuality, LevelingOptions, RoomEvents } from "./room-options.js";
import { OwnVoice } from "./local-level.js";
import type { Participant, Slot } from "../core/protocol.js";
import { Placement } from "./placement.js";
import { Speakers } from "./speakers.js";
import type { HeldBack } from "./held-back.js";

export interface AudioHandlers extends Pick<MediaHandlers, "transports" | "negotiate" | "join" | "ready"> {
  /** `acceptsMix` changed. */
  acceptsMix: (accepts: boolean) => void;
  /** The sharing participants whose screen audio has the volume 0. Also called without a change. */
  mutedScreens: (participants: readonly string[]) => void;
  /** The audio and video slot assignments changed. */
  slots: (slots: readonly Slot[]) => void;
  videoReceivers: (receivers: ReadonlyMap<string, RTCRtpReceiver>) => void;
  /** Ids of the video tracks that show a participant. */
  shown: () => ReadonlySet<string>;
  participants: () => ReadonlyMap<string, Participant>;
  selfId: () => string;
  /** The microphone was lost and has no replacement. */
  microphoneLost: () => void;
  /** `voice` may have changed. */
  voiceChanged: () => void;
  /** Signaling RTT in milliseconds. */
  roundTrip: () => number | undefined;
  emit: <K extends keyof RoomEvents>(event: K, ...args: Parameters<RoomEvents[K]>) => void;
}

/** Connection quality sampling interval, in milliseconds. */
const QUALITY_INTERVAL = 2_000;
/** While the connection is good, shows no video and is polled slowly, only one interval in this many is sampled. */
const CALM_QUALITY_INTERVALS = 4;

/** A room's local and remote audio. Maps participants to slots, levels and volumes. */
export class RoomAudio {
  readonly media: Media;
  readonly #handlers: AudioHandlers;
  readonly #capture: Capture<MicrophoneOptions, MicrophoneError>;
  readonly #voice: OwnVoice;
  readonly #speakers: Speakers;
  readonly #activity = new ActivityPoll(() => [this.#voice.poll(), this.#speakers.poll()].includes(true));
  /** Keyed by user, since the participant id changes on rejoining. */
  readonly #volumes = new Map<string, number>();
  /** Likewise. Without an entry, screen audio follows `#volumes`. */
  readonly #screenVolumes = new Map<string, number>();
  #leveling: Leveling | undefined;
  readonly #qualityTimer: ReturnType<typeof setInterval>;
  #wanted: boolean;
  #muted = false;
  #placement: Placement | undefined;
  readonly #held = new Set<HeldBack>();
  #quality: ConnectionQuality | undefined;
  #acceptsMix = true;
  #closed = false;

  /** `wanted`: connect media with the first `join`. Otherwise it connects once a microphone or video is needed. */
  constructor(slots: number, videoSlots: number | undefined, wanted: boolean, handlers: AudioHandlers) {
    this.#handlers = handlers;
    this.#wanted = wanted;
    this.media = new Media(slots, videoSlots, {
      transports: handlers.transports,
      negotiate: handlers.negotiate,
      join: handlers.join,
      ready: handlers.ready,
      state: (state, problem) => handlers.emit("media", state, problem),
      slots: (assigned) => {
        this.#activity.wake();
        handlers.slots(assigned);
      },
      videoReceivers: handlers.videoReceivers,
      playbackBlocked: (blocked) => handlers.emit("playbackBlocked", blocked),
      receivers: (receivers) => this.#speakers.attach(receivers),
      volume: (participant, source) =>
        source === "screen_audio" ? this.screenVolume(participant) : this.#leveledVolume(participant),
      pan: (participant) => this.#placement?.of(participant, handlers.participants()) ?? 0,
    });
    this.#voice = new OwnVoice((speaking) => handlers.emit("speaking", handlers.selfId(), speaking));
    this.#speakers = new Speakers({
      occupant: (mid, csrc) => {
        const participant = this.#byCsrc(csrc);
        if (participant) this.media.setOccupant(mid, participant.id);
      },
      isVoice: (mid) => this.media.slots.find((slot) => slot.mid === mid)?.source !== "screen_audio",
      isMix: (mid) => this.media.slots.find((slot) => slot.mid === mid)?.mix === true,
      assigned: (mid) =>
        handlers.participants().get(this.media.slots.find((slot) => slot.mid === mid)?.participant ?? "")?.csrc,
      speaking: (csrc, speaking) => {
        const participant = this.#byCsrc(csrc);
        if (participant) handlers.emit("speaking", participant.id, speaking);
      },
      level: (csrc, decibels, now) => {
        if (this.#leveling?.observe(csrc, decibels, now)) this.media.applyVolumes();
      },
    });
    this.#capture = new Capture<MicrophoneOptions, MicrophoneError>({
      acquire: acquireMicrophone,
      replacement: sameProcessing,
      ended: () => new MicrophoneError("missing", "the track ended"),
      changed: (track, error) => {
        this.#voice.setTrack(track);
        // Only a non-audio track is rejected, which `setMicrophone` reports.
        this.media.setTrack("microphone", track).catch(() => undefined);
        handlers.voiceChanged();
        handlers.emit("microphone", track, error);
        // A listener may have set another track.
        if (error && !this.#capture.track) handlers.microphoneLost();
      },
    });
    let skipped = 0;
    this.#qualityTimer = setInterval(() => {
      if (this.#calm && ++skipped < CALM_QUALITY_INTERVALS) return;
      skipped = 0;
      void this.#measure().then((quality) => {
        if (!this.#closed) handlers.emit("quality", quality);
      });
    }, QUALITY_INTERVAL);
  }

  get microphone(): MediaStreamTrack | null {
    return this.#capture.track;
  }

  /** The microphone, unless it is muted, withheld for a voice whisper, or in music mode. */
  get voice(): MediaStreamTrack | null {
    return this.#muted || this.#held.size > 0 || this.media.music ? null : this.microphone;
  }

  /** Whether the microphone is withheld from the room for a voice whisper. */
  get isHeldBack(): boolean {
    return this.#held.size > 0;
  }

  get microphoneLevel(): number {
    return this.#voice.level;
  }

  /** Sets the initial track. Nothing is sent until media connects. */
  begin(track: MediaStreamTrack | null, owned: boolean): void {
    this.#capture.set(track, owned);
  }

  /** Creates an offer for `join`, or returns undefined if no media is wanted. */
  async prepare(): Promise<Prepared | undefined> {
    return this.#wanted ? this.media.prepare() : undefined;
  }

  /** Whether `join` on a new link can omit the offer. */
  get canReuseConnection(): boolean {
    return !this.#wanted || this.media.alive;
  }

  /** Connects media for a text-only participant that now needs a microphone or video. */
  async connect(): Promise<void> {
    if (this.#wanted) return;
    this.#wanted = true;
    await this.media.start();
  }

  async setMicrophone(track: MediaStreamTrack | null): Promise<void> {
    this.#capture.set(track, false);
    if (track) await this.connect();
    await this.media.setTrack("microphone", track);
  }

  /** Acquires a microphone if there is none. Rejects with a `MicrophoneError`. */
  async acquireMicrophone(): Promise<void> {
    await this.#capture.acquire({});
    await this.connect();
  }

  /** Acquires a microphone, replacing the current one. Rejects with a `MicrophoneError`. */
  async switchMicrophone(options: MicrophoneOptions = {}): Promise<void> {
    await this.#capture.open(options);
    await this.connect();
  }

  setMuted(muted: boolean, separateScreenAudio: boolean): void {
    this.#muted = muted;
    this.#voice.setMuted(muted);
    if (!muted) this.#activity.wake();
    void this.media.setMuted(muted, separateScreenAudio);
  }

  async setMusic(music: boolean): Promise<void> {
    await this.media.setMusic(music).finally(this.#handlers.voiceChanged);
  }

  /** Withholds the microphone from the room until `release`, without signaling a mute. */
  holdBack(): HeldBack | undefined {
    const source = this.microphone;
    if (!source) return undefined;
    const track = source.clone();
    track.enabled = true;
    // Disabling is immediate, whereas `replaceTrack` is asynchronous.
    source.enabled = false;
    const held: HeldBack = {
      track,
      release: () => {
        if (!this.#held.delete(held)) return;
        track.stop();
        if (this.#held.size > 0) return;
        source.enabled = true;
        this.#handlers.voiceChanged();
        void this.media.setHeldBack(false).catch(() => undefined);
      },
    };
    this.#held.add(held);
    this.#handlers.voiceChanged();
    void this.media.setHeldBack(true).catch(() => undefined);
    return held;
  }

  async setSpeaker(deviceId: string): Promise<void> {
    if (!canSelectSpeaker())
      throw new HubbubError(0, "unsupported", "this browser does not support selecting an output device");
    await this.media.setSpeaker(deviceId);
  }

  setVolume(participantId: string, volume: number): void {
    const participant = this.#handlers.participants().get(participantId);
    if (!participant) return;
    this.#volumes.set(participant.user, Math.max(0, Math.min(2, volume)));
    this.#volumesChanged();
  }

  setScreenVolume(participantId: string, volume: number | null): void {
    const participant = this.#handlers.participants().get(participantId);
    if (!participant) return;
    if (volume === null) this.#screenVolumes.delete(participant.user);
    else this.#screenVolumes.set(participant.user, Math.max(0, Math.min(2, volume)));
    this.#volumesChanged();
  }

  /** Leveling is no reason to refuse the mix, which is then played as it is. */
  setLeveling(enabled: boolean, { except }: LevelingOptions): void {
    this.#leveling = enabled ? (this.#leveling ?? new Leveling()) : undefined;
    if (this.#leveling) this.#leveling.except = except;
    this.media.applyVolumes();
  }

  /** Who is exempt from leveling, and who shares a screen, may have changed. */
  rosterChanged(): void {
    if (this.#leveling?.except) this.media.applyVolumes();
    this.#reportMutedScreens();
  }

  #reportMutedScreens(): void {
    const { participants, selfId, mutedScreens } = this.#handlers;
    const sharing = [...participants().values()].filter(({ id, screen }) => screen && id !== selfId());
    mutedScreens(sharing.map(({ id }) => id).filter((id) => this.screenVolume(id) === 0));
  }

  setStereoPlacement(placed: boolean): void {
    this.#placement = placed ? (this.#placement ?? new Placement()) : undefined;
    this.#volumesChanged();
  }

  /** Whether all speakers are played alike, so that the server may send them as one stream. */
  get acceptsMix(): boolean {
    return this.#acceptsMix;
  }

  #volumesChanged(): void {
    this.media.applyVolumes();
    this.#reportMutedScreens();
    const volumes = [...this.#volumes.values(), ...this.#screenVolumes.values()];
    const accepts = !this.#placement && volumes.every((volume) => volume === 1);
    if (accepts === this.#acceptsMix) return;
    this.#acceptsMix = accepts;
    this.#handlers.acceptsMix(accepts);
  }

  volume(participantId: string): number {
    const user = this.#handlers.participants().get(participantId)?.user;
    return user === undefined ? 1 : this.volumeOfUser(user);
  }

  screenVolume(participantId: string): number {
    const user = this.#handlers.participants().get(participantId)?.user;
    return user === undefined ? 1 : (this.#screenVolumes.get(user) ?? this.volumeOfUser(user));
  }

  #leveledVolume(participantId: string): number {
    const participant = this.#handlers.participants().get(participantId);
    if (!participant) return 1;
    return this.volumeOfUser(participant.user) * (this.#leveling?.gain(participant) ?? 1);
  }

  volumeOfUser(user: string): number {
    return this.#volumes.get(user) ?? 1;
  }

  level(participantId: string): number {
    if (participantId === this.#handlers.selfId()) return this.#muted ? 0 : this.#voice.level;
    const participant = this.#handlers.participants().get(participantId);
    return participant ? this.#speakers.level(participant.csrc) : 0;
  }

  isSpeaking(participantId: string): boolean {
    if (participantId === this.#handlers.selfId()) return this.#voice.speaking;
    const participant = this.#handlers.participants().get(participantId);
    return participant ? this.#speakers.isSpeaking(participant.csrc) : false;
  }

  async quality(): Promise<ConnectionQuality> {
    return this.#quality ?? this.#measure();
  }

  async resumePlayback(): Promise<void> {
    this.media.resumePlayback();
    await this.#voice.resume();
  }

  hint(hint: Hint): void {
    // iOS pauses audio for a phone call and does not always resume it.
    if (hint === "visible" || hint === "awake" || hint === "audible") void this.resumePlayback();
    this.media.hint(hint);
  }

  close(): void {
    this.#closed = true;
    clearInterval(this.#qualityTimer);
    for (const held of this.#held) held.release();
    this.#activity.close();
    this.media.close();
    this.#voice.close();
    this.#capture.close();
  }

  /** A full statistics report is costly, and says little while nothing is heard or nobody looks. */
  get #calm(): boolean {
    const { score, video } = this.#quality ?? {};
    return this.#activity.slow && score === "good" && !video && this.media.state === "connected";
  }

  async #measure(): Promise<ConnectionQuality> {
    const roundTrip = this.#handlers.roundTrip();
    const nothing: ConnectionQuality = {
      score: this.#wanted || roundTrip === undefined ? "lost" : "good",
      roundTrip,
      loss: undefined,
      jitter: undefined,
      concealment: undefined,
    };
    this.#quality = (await this.media.quality(roundTrip, this.#handlers.shown()).catch(() => undefined)) ?? nothing;
    return this.#quality;
  }

  #byCsrc(csrc: number): Participant | undefined {
    for (const participant of this.#handlers.participants().values()) if (participant.csrc === csrc) return participant;
    return undefined;
  }
}
