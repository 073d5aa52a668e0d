import { Client } from "../client.js";
import { notConnected } from "../connection/session-errors.js";
import { toHubbubError, type HubbubError } from "../core/errors.js";
import type { ClientOptions, ConnectionState } from "../core/options.js";
import type { User } from "../core/protocol.js";
import type { JoinOptions } from "../media/room-options.js";
import type { ReceivedWhisper } from "../messaging/whispers.js";
import type { Room } from "../room.js";
import { chimeOnCapture } from "../voice/capture-chime.js";
import { placeOf, VoiceController, type Stay } from "../voice/controller.js";
import { startsMuted, type MuteMemory } from "../voice/kept-mute.js";
import { roomDevices } from "../voice/room-devices.js";
import type { SeatRequest } from "../voice/seat.js";
import type { SeatOptions } from "../voice/types.js";
import { DeviceChoice } from "./device-choice.js";
import { RoomHandle } from "./room-handle.js";
import { Holders, State } from "./state.js";
import { WhisperControl } from "./whisper-control.js";

/** Milliseconds before another `connect`, and up to as many again of jitter. */
const [RETRY, RETRY_AFTER_END] = [5_000, 500];
const MAX_WHISPERS = 1_000;

export interface ConnectionStatus {
  readonly state: ConnectionState;
  readonly user?: User | undefined;
  /** Why the client is not connected, or why it could not switch to a new token. `user` is then the previous token's. */
  readonly error?: HubbubError | undefined;
}

/** A provider's client, with the state that its hooks share. It connects and joins only between `start` and `stop`. */
export class Store extends Client {
  readonly connection = new State<ConnectionStatus>({ state: "idle" });
  readonly currentRoom = new State<Room | undefined>(undefined);
  readonly whisperLog = new State<readonly ReceivedWhisper[]>([]);
  readonly deviceChoice = new DeviceChoice();
  readonly voice: VoiceController<Room>;
  readonly voiceWhispers: WhisperControl;
  /** The components with `useCalls`. */
  readonly callHolders = new Holders(() => this.#hangUp());
  /** The components with `useRings`, and the stay that they have begun. */
  readonly ringHolders = new Holders(() => void this.rungStay?.seat.leave());
  rungStay: Stay<Room> | undefined;
  readonly #handles = new Map<string, RoomHandle>();
  #token: ClientOptions["token"];
  /** The client has a room's token instead of the provider's. */
  #hasRoomToken = false;
  #tokenError: HubbubError | undefined;
  #started = false;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #roomWithVideo: Room | undefined;
  readonly #hangUp = (): void => {
    const { call } = this.voice;
    void call?.hangUp();
    if (call?.call?.grown) void call.seat?.leave();
  };

  /** `memory` outlasts this client, so that no later room or call opens the microphone. */
  constructor(
    options: ClientOptions,
    readonly memory: MuteMemory,
    followsMoves = false,
  ) {
    super(followsMoves ? { ...options, moves: true } : options);
    this.#token = options.token;
    this.voice = new VoiceController<Room>(this, { memory, join: (name, options) => this.#joinForSeat(name, options) });
    this.voiceWhispers = new WhisperControl(this, this.voice);
    this.voice.on("changed", () => this.#voiceChanged());
    if (followsMoves) this.on("moved", (move) => this.voice.follow(move));
    this.on("state", (state, { error }) => this.#stateChanged(state, error));
    this.on("renewal", (error) => {
      this.#tokenError = error;
      this.connection.set({ ...this.connection.get(), error });
    });
    // Removal from a room ends the session, but the user should still get calls and whispers.
    this.on("ended", () => this.#connectLater(RETRY_AFTER_END));
  }

  start(): void {
    this.#started = true;
    // No later page rejoins a call. This must precede the listener with which the client closes its connection.
    window.addEventListener("pagehide", this.#hangUp, { capture: true });
    this.#connect();
  }

  stop(): void {
    this.#started = false;
    window.removeEventListener("pagehide", this.#hangUp, { capture: true });
    clearTimeout(this.#timer);
    const { call } = this.voice;
    if (!call || call.state === "over") return void this.close();
    // Media stops now. The connection lasts until the hangup has been sent.
    void call.hangUp();
    void this.room?.leave();
    setTimeout(() => this.#started || void this.close());
  }

  updateToken(token: ClientOptions["token"]): void {
    if (token === this.#token || token === undefined) return;
    this.setToken((this.#token = token));
    if (this.connection.get().error) this.#connect();
  }

  override connect(options?: { media?: boolean }): Promise<User> {
    return this.#started ? super.connect(options) : Promise.reject(notConnected());
  }

  /** The application's own join, which belongs to no component. */
  override async join(name: string, options: JoinOptions = {}): Promise<Room> {
    if (!this.#started) throw notConnected();
    const { devices } = this.requestFor(options);
    const isMuted = startsMuted(this.memory.kept, placeOf(name));
    const room = await super.join(name, { ...options, ...(isMuted && { muted: true }) });
    if (room === this.room) this.voice.adopt(room, { devices, seated: chimeOnCapture });
    return room;
  }

  /** Call it when the join begins. A muted join counts as the user's mute. */
  requestFor(options: SeatOptions): SeatRequest<Room> {
    if (options.muted) this.memory.kept = "muted";
    const devices = roomDevices((kind) => this.deviceChoice.of(kind));
    return { ...options, devices, seated: chimeOnCapture };
  }

  handleOf(name: string): RoomHandle {
    const handle = this.#handles.get(name) ?? new RoomHandle(this.voice, name);
    this.#handles.set(name, handle);
    return handle;
  }

  /** Negotiates the current room's video once, however many components show it. */
  receiveVideo(): void {
    const { room } = this;
    if (!room || room === this.#roomWithVideo) return;
    this.#roomWithVideo = room;
    const show = () => {
      const isPair = placeOf(room.name) === "call" && !room.isGroupCall;
      room.showVideo(isPair ? 2 : Infinity).catch(() => (this.#roomWithVideo = undefined));
    };
    show();
    room.on("groupCall", show);
  }

  /** Keeps whispers, and so acknowledges them, until the returned function is called. */
  receiveWhispers(): () => void {
    return this.on("whisper", (whisper) => {
      const log = this.whisperLog.get();
      if (log.at(-1) !== whisper) this.whisperLog.set([...log, whisper].slice(-MAX_WHISPERS));
    });
  }

  #joinForSeat(name: string, options: JoinOptions): Promise<Room> {
    if (!this.#started) return Promise.reject(notConnected());
    const token = options.token ?? (this.#hasRoomToken ? this.#token : undefined);
    this.#hasRoomToken = options.token !== undefined;
    return super.join(name, { ...options, ...(token !== undefined && { token }) });
  }

  #voiceChanged(): void {
    const { seat, room } = this.voice;
    if (!seat && this.#hasRoomToken && this.#token !== undefined) {
      this.#hasRoomToken = false;
      this.setToken(this.#token);
    }
    if (room === this.currentRoom.get()) return;
    const speaker = this.deviceChoice.of("speaker");
    if (room && speaker !== "") {
      this.asides.setSpeaker(speaker);
      room.setSpeaker(speaker).catch(() => undefined); // it is unplugged, and the default one plays
    }
    this.currentRoom.set(room);
  }

  #stateChanged(state: ConnectionState, error: HubbubError | undefined): void {
    // A session can be resumed without the token that has failed.
    if (state === "connected" && this.#tokenError && this.#token !== undefined) this.setToken(this.#token);
    this.connection.set({ state, user: this.user, error: error ?? this.#tokenError });
  }

  #connect(): void {
    clearTimeout(this.#timer);
    this.connect().catch((cause: unknown) => {
      const { code, reason } = toHubbubError(cause);
      if (code === 0 ? reason !== "closed" : code === 429 || code >= 500) this.#connectLater(RETRY);
    });
  }

  #connectLater(delay: number): void {
    clearTimeout(this.#timer);
    if (this.#started) this.#timer = setTimeout(() => this.#connect(), delay * (1 + Math.random()));
  }
}
