import type { CameraOptions } from "./media/camera.js";
import { RoomChat } from "./messaging/room-chat.js";
import type { Keyring } from "./encryption/keyring.js";
import type { EncryptionStatus } from "./encryption/options.js";
import { NOT_ENCRYPTED, RoomEncryption, wantsEncryption } from "./encryption/room-encryption.js";
import type { WhisperKeys } from "./encryption/whisper-keys.js";
import { Emitter } from "./core/emitter.js";
import type { Hint } from "./connection/environment.js";
import type { Link } from "./connection/link.js";
import { Membership } from "./membership.js";
import type { ConnectionQuality, HistoryOptions, JoinOptions, MediaProblem, MediaState, RoomEvents, RoomLeftReason } from "./media/room-options.js";
import type { Ended } from "./core/options.js";
import type { BroadcastStatus, Interior, Invitation, Message, Moderation, Participant, Role, RunningRecording, Slot, Whisper, WhisperReceipt } from "./core/protocol.js";
import type { Rejoin, Session } from "./connection/session.js";
import type { HeldBack } from "./media/held-back.js";
import type { MicrophoneOptions } from "./media/microphone.js";
import { RoomAudio } from "./media/audio.js";
import type { ScreenMode } from "./media/screen.js";
import { Video } from "./media/video.js";
import type { RequestFn, ServerNotification } from "./connection/rpc-types.js";

const DEFAULT_SLOTS = 10;

/** A joined room, from `Client.join` until `leave` or the `left` event. The object survives reconnects. */
export class Room extends Emitter<RoomEvents> {
  readonly name: string;
  /** @internal Called after `setDeafened` and `setVolume`, which apply to voice whispers too. */
  onhearing: () => void = () => {};
  /** @internal Receives the text whispers of an encrypted room. */
  onwhisper: (whisper: Whisper) => void = () => {};
  readonly #session: Session;
  readonly #encryption: RoomEncryption | undefined;
  readonly #audio: RoomAudio;
  readonly #video: Video;
  readonly #chat: RoomChat;
  readonly #membership: Membership;
  #muteCalls = 0;

  private constructor(session: Session, name: string, options: JoinOptions, keyring: Keyring | undefined) {
    super();
    this.name = name;
    this.#session = session;
    const emit = <K extends keyof RoomEvents>(event: K, ...args: Parameters<RoomEvents[K]>) => this.emit(event, ...args);
    const slots = Math.min(session.welcome.limits.slots, Math.max(0, options.slots ?? DEFAULT_SLOTS));
    const { video } = options;
    this.#audio = new RoomAudio(slots, video, slots > 0 || Boolean(options.microphone) || video !== undefined, {
      configuration: async () => ({ iceServers: [...(await session.relays())] }),
      negotiate: (offer) => this.#membership.link!.request("negotiate", offer),
      join: (offer) => this.#membership.joinAgain(offer),
      ready: () => session.ready(),
      slots: (now) => {
        this.#video.setSlots(now);
        emit("slots", now);
      },
      videoReceivers: (receivers) => this.#video.attach(receivers),
      shown: () => this.#video.trackIds,
      participants: () => this.#membership.participants,
      selfId: () => this.#membership.selfId,
      microphoneLost: () => this.#membership.mute(),
      roundTrip: () => this.#membership.link?.roundTrip,
      emit,
    });
    this.#video = new Video(this.#audio.media, {
      connect: () => this.#audio.connect(),
      update: (shown) => this.#membership.update(shown),
      isSharing: (id) => this.#membership.participants.get(id)?.screen === true,
      emit,
    });
    const request: RequestFn = (method, params, how) => session.request(method, params, how);
    if (wantsEncryption(name, options)) {
      this.#encryption = new RoomEncryption(name, options, keyring, {
        request,
        room: () => ({ selfId: this.#membership.selfId, participants: [...this.participants.values()], keys: this.#membership.info.keys }),
        changed: (status) => emit("encryption", status),
        downgrade: () => void this.#audio.media.stopEncrypting(),
      });
      this.#audio.media.encrypt(this.#encryption.frames);
    }
    this.#chat = new RoomChat(this.#encryption?.chat, {
      request,
      self: () => this.self,
      participants: () => this.participants,
      message: (message) => emit("message", message),
      whisper: ({ id, user, text, time }) => this.onwhisper({ id, from: user, to: this.self.user, text, time, room: name }),
      changed: () => emit("messages"),
    });
    this.#membership = new Membership({ session, name, audio: this.#audio, video: this.#video, chat: this.#chat, encryption: this.#encryption, emit });
  }

  /** @internal Use `Client.join`. `owned`: the room may stop the track. */
  static async enter(session: Session, name: string, options: JoinOptions, microphone: MediaStreamTrack | null, owned: boolean): Promise<Room> {
    const keyring = RoomEncryption.keyringFor(name, options);
    const room = new Room(session, name, options, keyring && (await keyring));
    room.#audio.begin(microphone, owned);
    if (options.music) await room.setMusic(true);
    try {
      await room.#membership.enter(options.muted ?? microphone === null);
      if (microphone && !room.microphone) room.#membership.mute(); // the track ended while joining
      return room;
    } catch (error) {
      room.#release();
      throw error;
    }
  }

  get createdAt(): number {
    return this.#membership.info.createdAt;
  }

  get limit(): number {
    return this.#membership.info.limit;
  }

  /** Set while the public listen link is on, or anyone listens from outside. Show it to the user. */
  get broadcast(): BroadcastStatus | undefined {
    return this.#membership.info.broadcast;
  }

  /** The recording in progress, if any. */
  get recording(): RunningRecording | undefined {
    return this.#membership.info.recording;
  }

  /** The state of end-to-end encryption. Changes emit `encryption`. */
  get encryption(): EncryptionStatus {
    return this.#encryption?.status ?? NOT_ENCRYPTED;
  }

  /** The `JoinOptions.key` of an end-to-end encrypted room. Everyone who joins needs it. */
  get key(): string | undefined {
    return this.#encryption?.key;
  }

  /** @internal Set in an encrypted room. */
  get whisperKeys(): WhisperKeys | undefined {
    return this.#encryption?.whispers;
  }

  /** Whether non-hosts may `invite`. Changes emit `participants`. */
  get inviting(): boolean {
    return this.#membership.info.inviting;
  }

  /** Audio bitrate cap per participant, in kbit/s. Speech uses up to 32, music all of it. Changes emit `participants`. */
  get soundQuality(): number {
    return this.#membership.info.quality;
  }

  /** Whether new participants are refused. */
  get locked(): boolean {
    return this.#membership.info.locked;
  }

  /** The local participant, or its last state after leaving. `muted` is updated optimistically. */
  get self(): Participant {
    return this.#membership.self;
  }

  /** All participants, including the local one, by id in join order. A new map after each change. */
  get participants(): ReadonlyMap<string, Participant> {
    return this.#membership.participants;
  }

  get slots(): readonly Slot[] {
    return this.#audio.media.slots;
  }

  get mediaState(): MediaState {
    return this.#audio.media.state;
  }

  get mediaProblem(): MediaProblem | undefined {
    return this.#audio.media.problem;
  }

  get muted(): boolean {
    return this.#membership.muted;
  }

  get deafened(): boolean {
    return this.#audio.media.listening.deafened;
  }

  get microphone(): MediaStreamTrack | null {
    return this.#audio.microphone;
  }

  /** Microphone input level from 0 to 1, even while muted (for a "you are muted" hint). */
  get microphoneLevel(): number {
    return this.#audio.microphoneLevel;
  }

  /** Whether the autoplay policy blocks audio. Call `resumePlayback` in a user gesture. */
  get playbackBlocked(): boolean {
    return this.#audio.media.playbackBlocked;
  }

  /** The last 200 messages before joining and all since, in order. A new array after each change. */
  get messages(): readonly Message[] {
    return this.#chat.messages;
  }

  /**
   * Muting stops all outgoing audio immediately, including screen audio. Unmuting sends immediately, and the server
   * forwards once it has the update. Without a microphone, `false` first acquires the default one, and rejects with a
   * `MicrophoneError` if that fails.
   */
  async setMuted(muted: boolean): Promise<void> {
    this.#membership.assertJoined();
    const call = ++this.#muteCalls;
    if (!muted && !this.microphone) await this.#audio.acquireMicrophone();
    // A mute during the permission prompt wins.
    if (call === this.#muteCalls) await this.#membership.setMuted(muted);
  }

  async setHand(raised: boolean): Promise<void> {
    await this.#membership.publish({ hand: raised });
  }

  async setName(name: string): Promise<void> {
    await this.#membership.update({ name });
    this.#session.rename(name);
  }

  /** Replaces all attributes. */
  async setAttributes(attributes: Record<string, string>): Promise<void> {
    await this.#membership.publish({ attributes });
  }

  /**
   * Replaces or removes the microphone track without interrupting the connection. The caller owns the track. If it
   * ends, `microphone` is emitted, and the participant is muted unless a listener sets another.
   */
  async setMicrophone(track: MediaStreamTrack | null): Promise<void> {
    this.#membership.assertJoined();
    await this.#audio.setMicrophone(track);
  }

  /**
   * Acquires or switches the microphone. The room stops the track when it is replaced or on leaving, and falls back to
   * another device if it is unplugged. On failure, rejects with a `MicrophoneError` and changes nothing.
   */
  async acquireMicrophone(options?: MicrophoneOptions): Promise<void> {
    this.#membership.assertJoined();
    await this.#audio.switchMicrophone(options);
  }

  /**
   * Switches music mode without a gap: stereo, quiet passages included, at the bitrate that `soundQuality` allows. Use
   * a suitable track, such as from `acquireMicrophone({ music: true })`.
   */
  async setMusic(music: boolean): Promise<void> {
    await this.#audio.media.setMusic(music);
  }

  /** Whether the microphone is sent as music. */
  get music(): boolean {
    return this.#audio.media.music;
  }

  /**
   * Receives up to `slots` videos. The first call, or the first local camera or screen, renegotiates the connection
   * once; cameras and screens then start and stop without renegotiation. The slot count never shrinks. Rejects if the
   * server refuses.
   */
  async showVideo(slots: number): Promise<void> {
    this.#membership.assertJoined();
    await this.#video.showVideo(slots);
  }

  /** The local camera track, or null while the camera is off. */
  get camera(): MediaStreamTrack | null {
    return this.#video.camera;
  }

  /**
   * Publishes this track, or none, without interrupting the connection, and updates `participant.camera`. The caller
   * owns the track.
   */
  async setCamera(track: MediaStreamTrack | null): Promise<void> {
    this.#membership.assertJoined();
    await this.#video.setCamera(track);
  }

  /**
   * Acquires or switches the camera. The room stops the track on `setCamera(null)`, on replacement and on leaving. On
   * failure, rejects with a `CameraError` and changes nothing.
   */
  async acquireCamera(options?: CameraOptions): Promise<void> {
    this.#membership.assertJoined();
    await this.#video.acquireCamera(options);
  }

  /** The local screen share, including its audio, if any. */
  get screen(): MediaStream | null {
    return this.#video.screen;
  }

  /**
   * Shares `stream`, which the caller owns, or prompts for a screen, which needs a user gesture. Updates
   * `participant.screen`. Ends with `stopScreen` or the browser's stop button. Rejects with a `ScreenError`.
   */
  async shareScreen(stream?: MediaStream): Promise<void> {
    this.#membership.assertJoined();
    await this.#video.shareScreen(stream);
  }

  /** Chooses between sharp text (the default) and smooth motion, for the current screen share and later ones. */
  setScreenMode(mode: ScreenMode): Promise<void> {
    return this.#video.setScreenMode(mode);
  }

  async stopScreen(): Promise<void> {
    await this.#video.stopScreen();
  }

  /**
   * Returns a remote video track, or null. Play it in a muted `<video>`. Slots reuse their tracks for other
   * participants, so call this again on each `video` event. `participant.camera` may change slightly earlier.
   */
  videoOf(participantId: string, source: "camera" | "screen"): MediaStreamTrack | null {
    return this.#video.of(participantId, source);
  }

  /** @internal Diverts the microphone to `Asides`. */
  holdBack(): HeldBack | undefined {
    return this.#audio.holdBack();
  }

  /** Ducks the room's audio, such as during a voice whisper. */
  setLowered(lowered: boolean): void {
    this.#audio.media.setLowered(lowered);
  }

  /** Places each voice at its own position between left and right. Meant for headphones. */
  setStereoPlacement(placed: boolean): void {
    this.#audio.setStereoPlacement(placed);
  }

  /** Silences playback. Does not mute the microphone. */
  setDeafened(deafened: boolean): void {
    this.#audio.media.setDeafened(deafened);
    this.onhearing();
  }

  /**
   * Sets a participant's volume, from 0 to 2, until the room is left. Values above 1 amplify. iOS ignores values
   * between 0 and 1.
   */
  setVolume(participantId: string, volume: number): void {
    this.#audio.setVolume(participantId, volume);
    this.onhearing();
  }

  volume(participantId: string): number {
    return this.#audio.volume(participantId);
  }

  /** @internal */
  volumeOfUser(user: string): number {
    return this.#audio.volumeOfUser(user);
  }

  /**
   * Selects an output device from `listSpeakers`, or the system default if empty. Rejects with `unsupported` unless
   * `canSelectSpeaker`.
   */
  setSpeaker(deviceId: string): Promise<void> {
    return this.#audio.setSpeaker(deviceId);
  }

  resumePlayback(): Promise<void> {
    return this.#audio.resumePlayback();
  }

  /** Smoothed audio level from 0 to 1. Suitable for polling in requestAnimationFrame. */
  level(participantId: string): number {
    return this.#audio.level(participantId);
  }

  /** Stays true across short pauses between words. */
  isSpeaking(participantId: string): boolean {
    return this.#audio.isSpeaking(participantId);
  }

  /** Returns the latest sample. Quality is sampled every two seconds. */
  quality(): Promise<ConnectionQuality> {
    return this.#audio.quality();
  }

  /** Sends a message exactly once, even across reconnects. Resolves when the server has assigned its `seq`. */
  async chat(text: string): Promise<Message> {
    this.#membership.assertJoined();
    return this.#chat.send(text);
  }

  /** @internal Sends a text whisper within an encrypted room. */
  async whisper(to: string, text: string): Promise<WhisperReceipt> {
    this.#membership.assertJoined();
    return this.#chat.whisper(to, text);
  }

  /** Fetches older messages. Those that precede `messages` are prepended to it. */
  async history(options: HistoryOptions = {}): Promise<Message[]> {
    this.#membership.assertJoined();
    return this.#chat.history(options);
  }

  /** Host only. `role` applies to the `role` action. */
  async moderate(participantId: string, action: Moderation, role?: Role): Promise<void> {
    this.#membership.assertJoined();
    const params = role === undefined ? { participant: participantId, action } : { participant: participantId, action, role };
    await this.#session.request("moderate", params, { repeat: false });
  }

  /** Host only. Mutes everyone except the hosts and the caller. They may unmute themselves. */
  async muteEveryone(): Promise<void> {
    this.#membership.assertJoined();
    await this.#session.request("mute_everyone", {}, { repeat: false });
  }

  /** Host only. While the room is locked, a new participant's `join` rejects with `forbidden` and `data.locked`. */
  async lock(locked: boolean): Promise<void> {
    this.#membership.assertJoined();
    await this.#session.request("lock", { locked }, { repeat: true });
  }

  /**
   * Host only. Sets the audio bitrate cap per participant, in kbit/s: 16 suits poor connections, 256 music, and 0
   * selects the default of 128.
   */
  async setSoundQuality(quality: number): Promise<void> {
    this.#membership.assertJoined();
    await this.#session.request("set_quality", { quality }, { repeat: true });
  }

  /** Host only. Removes all other participants. */
  async sendAllOut(): Promise<void> {
    this.#membership.assertJoined();
    await this.#session.request("close_room", {}, { repeat: true });
  }

  /** Host only. Returns the participants and their connection statistics. */
  async inspect(): Promise<Interior> {
    this.#membership.assertJoined();
    return this.#session.request("inspect_room", {}, { repeat: true });
  }

  /**
   * Host only, in persistent rooms. Starts or stops recording and notifies all participants. The finished recording is
   * posted to the room's conversation.
   */
  async record(recording: boolean): Promise<void> {
    this.#membership.assertJoined();
    await this.#session.request("record", { recording }, { repeat: false });
  }

  /** Host only. Sets whether non-hosts may invite. */
  async allowInviting(allowed: boolean): Promise<void> {
    this.#membership.assertJoined();
    await this.#session.request("allow_inviting", { allowed }, { repeat: true });
  }

  /**
   * Creates an invitation that admits any holder for `ttl` milliseconds (default one day, at most 366 days). Host only,
   * unless `inviting` is set.
   */
  async invite(ttl?: number): Promise<Invitation> {
    this.#membership.assertJoined();
    return this.#session.request("invite", ttl === undefined ? {} : { ttl }, { repeat: true });
  }

  /** Stops media immediately and resolves when the server responds. The client stays connected. */
  async leave(): Promise<void> {
    if (this.hasLeft) return;
    const { link } = this.#membership;
    this.close("left");
    // If the connection is down, the server removes the participant after the grace period.
    await link?.request("leave", {}).catch(() => undefined);
  }

  /** @internal Closes the room locally. */
  close(reason: RoomLeftReason, why?: Ended): void {
    if (this.hasLeft) return;
    this.#release();
    if (why) this.emit("left", reason, why);
    else this.emit("left", reason);
  }

  /** @internal */
  get hasLeft(): boolean {
    return this.#membership.left;
  }

  /** @internal Whether the server reported a ban before closing the connection. */
  get banned(): boolean {
    return this.#membership.banned;
  }

  /** @internal */
  notification(link: Link, ...notification: ServerNotification): void {
    this.#membership.notification(link, ...notification);
  }

  /** @internal */
  hint(hint: Hint): void {
    this.#audio.hint(hint);
  }

  /** @internal Rejoins the room on a new link. */
  rejoin(link: Link, how: Rejoin): Promise<{ mediaReady: Promise<void> }> {
    return this.#membership.rejoin(link, how);
  }


  #release(): void {
    this.#membership.release();
    this.#audio.close();
    this.#video.close();
    this.#encryption?.close();
  }
}
