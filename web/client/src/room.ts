import { Captions } from "./captions/captions.js";
import { RoomChat } from "./messaging/room-chat.js";
import type { Calls } from "./calls.js";
import type { KeyChanger } from "./encryption/key-change.js";
import type { Keyring } from "./encryption/keyring.js";
import type { EncryptionMemory, EncryptionStatus } from "./encryption/options.js";
import { CALL_PREFIX, NOT_ENCRYPTED, RoomEncryption, wantsEncryption } from "./encryption/room-encryption.js";
import { sendingOf } from "./encryption/sending.js";
import type { WhisperKeys } from "./encryption/whisper-keys.js";
import type { Hint } from "./connection/environment.js";
import type { Link } from "./connection/link.js";
import { Membership } from "./membership.js";
import type { HistoryOptions, JoinOptions, RoomEvents, RoomLeftReason } from "./media/room-options.js";
import { onAbort } from "./core/abort.js";
import { publishingOf, type Publishing } from "./publishing.js";
import { toHubbubError } from "./core/errors.js";
import type { Ended } from "./core/options.js";
import type {
  BroadcastStatus,
  Message,
  Participant,
  RunningRecording,
  User,
  Whisper,
  WhisperReceipt,
} from "./core/protocol.js";
import type { Rejoin, Session } from "./connection/session.js";
import { Background } from "./media/background.js";
import { RoomAudio } from "./media/audio.js";
import { DEFAULT_SLOTS, Spare } from "./media/spare.js";
import type { Transports } from "./media/transports.js";
import { Gate } from "./encryption/gate.js";
import { RoomHosting } from "./room-hosting.js";
import { Video } from "./media/video.js";
import type { RequestFn, ServerNotification } from "./connection/rpc-types.js";

const CHANGE_PUBLISHING = new Set<keyof RoomEvents>(["muted", "microphone", "camera", "screen", "participants"]);
const LEFT_OUT: Ended = {
  code: 403,
  reason: "removed",
  message: "the room's link was changed",
  encryption: "key_changed",
};

const displacedTo = (elsewhere: string): Ended => ({
  code: 409,
  reason: "replaced",
  message: "the user has entered voice in another tab or on another device",
  elsewhere,
});

/** @internal What the rooms of a client share. */
export interface RoomParts {
  readonly session: Session;
  readonly transports: Transports;
  readonly calls: Pick<Calls, "isWithBot">;
}

const slotsFor = (session: Session, { slots = DEFAULT_SLOTS }: JoinOptions): number =>
  Math.min(session.welcome.limits.slots, Math.max(0, slots));

/**
 * A joined room, from `Client.join` until `leave` or the `left` event. The object survives reconnects.
 * Its base classes have the media controls and the host's actions.
 */
export class Room extends RoomHosting {
  readonly name: string;
  /** Live captions. */
  readonly captions: Captions;
  /** @internal Receives the text whispers of an encrypted room. */
  onwhisper: (whisper: Whisper) => void = () => {};
  /** @internal Called before each mute that the application or an absence causes, and for a host's if the user is muted. */
  onmute: (cause: "application" | "absence" | "host") => void = () => {};
  /** @internal The device's own track, if `microphone` is made from it. */
  microphoneDevice: () => MediaStreamTrack | null = () => null;
  /** @internal Those who hear the microphone through a voice whisper. */
  whisperAudience: () => readonly User[] = () => [];
  /** @internal */
  protected readonly audio: RoomAudio;
  /** @internal */
  protected readonly video: Video;
  /** @internal The server applies a request to the session's current room, so none is sent once this one is left. */
  protected readonly request: RequestFn = (method, params, how) => {
    this.assertJoined();
    const check = () => {
      this.assertJoined();
      how.check?.();
    };
    return this.#session.request(method, params, { ...how, check });
  };
  readonly #session: Session;
  readonly #encryption: RoomEncryption | undefined;
  readonly #chat: RoomChat;
  readonly #membership: Membership;
  #background: Background | undefined;
  #muteCalls = 0;
  /** Undefined until it is read after a change. */
  #publishing: Publishing | undefined;
  #afterAbsence = false;

  private constructor(
    { session, transports, calls }: RoomParts,
    name: string,
    options: JoinOptions,
    keyring: Keyring | undefined,
  ) {
    super();
    this.name = name;
    this.#session = session;
    const emit = <K extends keyof RoomEvents>(event: K, ...args: Parameters<RoomEvents[K]>) => {
      if (CHANGE_PUBLISHING.has(event)) this.publishingChanged();
      if (event === "media") this.video.transportChanged();
      this.emit(event, ...args);
    };
    const request: RequestFn = async (method, params, how) => this.request(method, params, how);
    const slots = slotsFor(session, options);
    const { video } = options;
    this.audio = new RoomAudio(slots, video, slots > 0 || Boolean(options.microphone) || video !== undefined, {
      transports,
      negotiate: async (offer) => {
        this.assertJoined();
        return this.#membership.link!.request("negotiate", offer);
      },
      join: (media) => this.#membership.joinAgain(media),
      ready: () => session.ready(),
      // If this fails, the next `join` has the value, or the server is too old to mix.
      acceptsMix: (enabled) => void request("set_mix", { enabled }, { repeat: true }).catch(() => undefined),
      mutedScreens: (participants) => this.video.setMutedScreens(participants),
      slots: (now) => {
        this.video.setSlots(now);
        emit("slots", now);
      },
      videoReceivers: (receivers) => this.video.attach(receivers),
      shown: () => this.video.trackIds,
      participants: () => this.#membership.participants,
      selfId: () => this.#membership.selfId,
      microphoneLost: () => this.#membership.mute(),
      // The initial track is set before there is a room state.
      voiceChanged: () => {
        this.publishingChanged();
        if (this.#membership.link) this.captions.sync();
      },
      roundTrip: () => this.#membership.link?.roundTrip,
      emit,
    });
    this.video = new Video(this.audio.media, {
      connect: () => this.audio.connect(),
      update: (shown) => this.#membership.update(shown),
      // Not through the session, which would repeat an outdated list.
      watch: async (params) => {
        const link = await session.ready();
        this.assertJoined();
        return link.request("watch", params);
      },
      participant: (id) => this.#membership.participants.get(id),
      emit,
    });
    if (wantsEncryption(name, options)) {
      this.#encryption = new RoomEncryption(name, options, keyring, {
        request,
        credentials: () => session.credentials,
        room: () => ({
          selfId: this.#membership.selfId,
          participants: [...this.participants.values()],
          keys: this.#membership.info.keys,
        }),
        changed: (status) => this.#encryptionChanged(status),
        grown: () => emit("groupCall"),
        isWithBot: () => calls.isWithBot(name),
        keyChanges: {
          room: () => {
            const { selfId, info } = this.#membership;
            const participants = [...this.participants.values()];
            return { selfId, participants, createdAt: info.createdAt, keyChange: info.keyChange };
          },
          lastSeq: () => this.#chat.lastSeq,
          keyChanged: (key, by) => (void this.#chat.retryUnreadable(), emit("key", key, by)),
          excluded: () => {
            this.#membership.link?.notify("leave", {});
            this.close("removed", LEFT_OUT);
          },
        },
      });
      this.audio.media.protect(this.gate);
    }
    this.#chat = new RoomChat(this.#encryption?.chat, {
      request,
      self: () => this.self,
      participants: () => this.participants,
      message: (message) => emit("message", message),
      whisper: ({ id, user, text, time }) =>
        this.onwhisper({ id, from: user, to: this.self.user, text, time, room: name }),
      changed: () => emit("messages"),
    });
    this.captions = this.#createCaptions();
    this.#membership = new Membership({
      session,
      request,
      name,
      takeOver: options.takeOver === true,
      claim: options.claim,
      keptMuted: () => this.onmute("host"),
      displaced: (to) => this.close("replaced", displacedTo(to)),
      captions: this.captions,
      audio: this.audio,
      video: this.video,
      chat: this.#chat,
      encryption: this.#encryption,
      emit,
    });
  }

  /** @internal Use `Client.join`. `owned`: the room may stop the track. */
  static async enter(
    parts: RoomParts,
    name: string,
    options: JoinOptions,
    { track, owned, spare }: { track: MediaStreamTrack | null; owned: boolean; spare: Spare | undefined },
    signal: AbortSignal,
  ): Promise<Room> {
    const { session, transports } = parts;
    const pending = RoomEncryption.keyringFor(name, options);
    const keyring = pending && (await pending);
    signal.throwIfAborted();
    const room = new Room(parts, name, options, keyring);
    room.audio.begin(track, owned);
    room.audio.media.playbackDelay = options.playbackDelay;
    // Until `join` has resolved. The server handles this `leave` after the `join`, and before the next one.
    onAbort(signal, () => {
      room.close("left");
      session.notify("leave", {});
    });
    try {
      if (options.music) await room.setMusic(true);
      await room.#membership.enter(options.muted ?? track === null, (link) =>
        transports.prefersWebSocket ? undefined : spare?.take(link, slotsFor(session, options)),
      );
      room.assertJoined();
      if (track && !room.microphone) room.#membership.mute(); // the track ended while joining
      if (slotsFor(session, options) > 0 || track) room.#followBackground();
      return room;
    } catch (error) {
      room.close("left");
      throw error;
    }
  }

  /** What is being captured for this room, and who receives it. Changes emit `publishing`. */
  get publishing(): Publishing {
    return (this.#publishing ??= publishingOf({
      microphone: this.microphone,
      camera: this.camera,
      screen: this.screen,
      muted: this.muted,
      deafened: this.deafened,
      afterAbsence: this.#afterAbsence,
      systemMuted: this.#background?.systemMuted ?? false,
      self: this.self,
      participants: this.participants,
      separate: this.#session.welcome.separateScreenAudio === true,
      sends: !this.hasLeft && sendingOf(this.encryption) !== "nothing",
      whisperTo: this.audio.isHeldBack ? this.whisperAudience() : undefined,
    }));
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

  /** In a call, what to pass as `JoinOptions.encryptionMemory` after a reload. */
  get encryptionMemory(): EncryptionMemory | undefined {
    return this.#encryption?.memory;
  }

  /** Whether this is the call of a group chat, or a call to which its parties have agreed to add others. */
  get isGroupCall(): boolean {
    return this.#encryption?.isGroupCall === true;
  }

  /** @internal The server has reported that this call is a group call now. */
  grow(): void {
    this.#encryption?.grow();
  }

  /** @internal What `encryption` lets connections send. */
  get gate(): Gate {
    return this.#encryption?.gate ?? Gate.UNENCRYPTED;
  }

  /** The key of an end-to-end encrypted room, which everyone who joins needs. Changes emit `key`. */
  get key(): string | undefined {
    return this.#encryption?.key;
  }

  /** @internal */
  protected get keyChanger(): KeyChanger | undefined {
    return this.#encryption?.keys;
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

  get muted(): boolean {
    return this.#membership.muted;
  }

  /** The last 200 messages before joining and all since, in order. A new array after each change. */
  get messages(): readonly Message[] {
    return this.#chat.messages;
  }

  /** @internal The `seq` of the oldest loaded message. In an encrypted room, whispers have one and are no `messages`. */
  get firstSeq(): number | undefined {
    return this.#chat.firstSeq;
  }

  /**
   * Muting stops the microphone immediately, and screen audio too without `ClientOptions.separateScreenAudio`. Unmuting
   * sends immediately, and the server forwards once it has the update. Without a microphone, `false` first acquires the
   * default one, and rejects with a `MicrophoneError` if that fails.
   */
  async setMuted(muted: boolean): Promise<void> {
    this.assertJoined();
    const call = ++this.#muteCalls;
    if (muted) this.onmute("application");
    if (!muted && !this.microphone) await this.audio.acquireMicrophone();
    // A mute during the permission prompt wins.
    if (call === this.#muteCalls) await this.#membership.setMuted(muted);
  }

  /**
   * The user agrees to continue this call without end-to-end encryption, until it is encrypted again. Does nothing
   * unless `encryption.fallback` is `ask`.
   */
  allowUnencrypted(): void {
    this.#encryption?.allowUnencrypted();
  }

  /** While set, a call sends and plays nothing unencrypted, and the other side sees why. */
  setRefuseUnencrypted(refuses: boolean): void {
    this.#encryption?.setRefuseUnencrypted(refuses);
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

  /** Sends a message exactly once, even across reconnects. Resolves when the server has assigned its `seq`. */
  async chat(text: string): Promise<Message> {
    this.assertJoined();
    return this.#chat.send(text);
  }

  /** @internal Sends a text whisper within an encrypted room. */
  async whisper(to: string, text: string, name?: string): Promise<WhisperReceipt> {
    this.assertJoined();
    return this.#chat.whisper(to, text, name);
  }

  /** Fetches older messages. Those that precede `messages` are prepended to it. */
  async history(options: HistoryOptions = {}): Promise<Message[]> {
    this.assertJoined();
    return this.#chat.history(options);
  }

  /** Stops media immediately and resolves when the server responds. The client stays connected. */
  async leave(): Promise<void> {
    if (this.hasLeft) return;
    const { link } = this.#membership;
    this.close("left");
    // If the connection is down, the server removes the participant after the grace period.
    await link?.request("leave", {}).catch(() => undefined);
  }

  /** @internal Leaves for a `join` that is sent right behind. With `keep`, resolves with the connection if it is reusable. */
  async leaveForAnother(keep: boolean): Promise<Spare | undefined> {
    const { link } = this.#membership;
    const { lifetime } = this.#session;
    const released = keep ? this.audio.media.release() : undefined;
    this.close("left");
    const peer = released && (await released);
    link?.request("leave", peer ? { keepMedia: true } : {}).catch(() => undefined);
    return peer && new Spare(peer, link!, lifetime);
  }

  /** @internal Closes the room locally. */
  close(reason: RoomLeftReason, why?: Ended): void {
    if (this.hasLeft) return;
    this.#release();
    this.publishingChanged();
    if (why) this.emit("left", reason, why);
    else this.emit("left", reason);
  }

  /** @internal Leaves because the user has entered the room `to` in another tab. */
  displace(to: string): void {
    this.#membership.link?.notify("leave", {});
    this.close("replaced", displacedTo(to));
  }

  /** @internal Turns off everything that the user sends. `wasOn`: they may expect to be sending. */
  stopAfterAbsence(wasOn = this.#isOn): void {
    this.#muteCalls++; // an unmute may be waiting for the microphone
    this.onmute("absence");
    this.video.stop();
    this.#afterAbsence ||= wasOn; // before `muted`, whose listeners may ask why
    this.#membership.mute();
    this.publishingChanged();
  }

  /** @internal */
  publishingChanged(): void {
    this.#publishing = undefined;
    this.#afterAbsence &&= !this.#isOn;
    this.emit("publishing");
  }

  /** Orders an exclusive client's join among the user's others. See `JoinOptions.claim`. */
  get claim(): number | undefined {
    return this.#membership.claim;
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
    this.audio.hint(hint);
  }

  /** @internal Rejoins the room on a new link. */
  async rejoin(link: Link, how: Rejoin): Promise<{ mediaReady: Promise<void> }> {
    try {
      return await this.#membership.rejoin(link, how);
    } catch (error) {
      const { code, data } = toHubbubError(error);
      // Neither the end of a call nor the user's move to another session is the end of this one.
      if (typeof data["elsewhere"] === "string") this.close("replaced", displacedTo(data["elsewhere"]));
      else if (this.name.startsWith(CALL_PREFIX) && code === 404) this.close("left");
      else if (!this.hasLeft) throw error;
      return { mediaReady: Promise.resolve() };
    }
  }

  /** @internal */
  protected assertJoined(): void {
    this.#membership.assertJoined();
  }

  get #isOn(): boolean {
    return !this.muted || this.camera !== null || this.screen !== null;
  }

  #followBackground(): void {
    const background: Background = new Background({
      device: () => this.microphone && (this.microphoneDevice() ?? this.microphone),
      isMuted: () => this.muted,
      changed: () => {
        this.#membership.withhold(background.systemMuted);
        this.publishingChanged();
      },
      resumePlayback: () => void this.resumePlayback(),
      returned: (missed) => this.emit("returned", missed),
    });
    this.#background = background;
  }

  #createCaptions(): Captions {
    const sealer = this.#encryption?.chat;
    // Captions are speech too, so they stop when encryption stops the media.
    const isHeard = () => this.self.role !== "listener" && sendingOf(this.encryption) !== "nothing";
    const captions = new Captions({
      request: this.request,
      hasEngine: () => this.#session.known?.transcribes === true,
      status: () => this.#membership.info.captions,
      settings: () => {
        const { language = "", vocabulary = "" } = this.#membership.info;
        return { language, vocabulary };
      },
      speakers: () => [...this.participants.values()].filter(({ id }) => id !== this.self.id && this.isSpeaking(id)),
      audibleVoice: () => (isHeard() ? this.audio.voice : null),
      cipher: sealer
        ? { seal: (text) => sealer.sealCaption(this.self.user, text), open: (caption) => sealer.openCaption(caption) }
        : this.#encryption?.callCaptions,
    });
    this.on("speaking", () => captions.speakersChanged());
    return captions;
  }

  /** Applies the status to everything that sends, before anyone can show it. */
  #encryptionChanged(status: EncryptionStatus): void {
    this.audio.media.protect(this.gate);
    this.onhearing();
    if (this.#membership.link) this.captions.sync();
    this.publishingChanged();
    this.emit("encryption", status);
  }

  #release(): void {
    this.#membership.release();
    this.#background?.close();
    this.captions.close();
    this.audio.close();
    this.video.close();
    this.#encryption?.close();
  }
}
