import { Client } from "../client.js";
import { notConnected } from "../connection/session-errors.js";
import { toHubbubError, type HubbubError } from "../core/errors.js";
import type { ClientOptions, ConnectionState } from "../core/options.js";
import type { User } from "../core/protocol.js";
import { CALL_PREFIX } from "../encryption/room-encryption.js";
import type { JoinOptions } from "../media/room-options.js";
import type { ReceivedWhisper } from "../messaging/whispers.js";
import type { Room } from "../room.js";
import { OwnCall } from "./own-call.js";
import { Seat } from "./seat.js";
import { State } from "./state.js";

/** Milliseconds before another `connect`, and up to as many again of jitter. */
const [RETRY, RETRY_AFTER_END] = [5_000, 500];
const MAX_WHISPERS = 1_000;

export interface ConnectionStatus {
  readonly state: ConnectionState;
  readonly user?: User | undefined;
  /** Why the client is not connected. */
  readonly error?: HubbubError | undefined;
}

/** A provider's client, with the state that its hooks share. It connects and joins only between `start` and `stop`. */
export class Store extends Client {
  readonly connection = new State<ConnectionStatus>({ state: "idle" });
  readonly currentRoom = new State<Room | undefined>(undefined);
  readonly whisperLog = new State<readonly ReceivedWhisper[]>([]);
  readonly ownCall = new OwnCall(this);
  readonly #seats = new Map<string, Seat>();
  #token: ClientOptions["token"];
  #started = false;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #roomWithVideo: Room | undefined;
  readonly #hangUp = (): void => void this.ownCall.end();

  /** `muted` outlasts a room and this client, so that no later room or call opens the microphone. */
  constructor(
    options: ClientOptions,
    readonly muted: State<boolean>,
  ) {
    super(options);
    this.#token = options.token;
    this.on("state", (state, { error }) => this.connection.set({ state, user: this.user, error }));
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
    if (!this.ownCall.end()) return void this.close();
    // Media stops now. The connection lasts until the hangup has been sent.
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

  override async join(name: string, options?: JoinOptions): Promise<Room> {
    if (!this.#started) throw notConnected();
    if (options?.muted) this.muted.set(true);
    const room = await super.join(name, { ...options, ...(this.muted.get() && { muted: true }) });
    if (room !== this.room || room === this.currentRoom.get()) return room;
    if (this.muted.get() && !room.muted) room.setMuted(true).catch(() => undefined); // muted during the join
    stopRefusedMedia(room);
    room.on("muted", (muted) => room.hasLeft || this.muted.set(muted));
    room.on("left", () => this.currentRoom.set(undefined));
    room.on("participants", () => stopRefusedMedia(room));
    this.currentRoom.set(room);
    return room;
  }

  /** The seat that all components share for a room. */
  seatIn(name: string): Seat {
    const seat = this.#seats.get(name) ?? new Seat(this, name);
    this.#seats.set(name, seat);
    return seat;
  }

  /** Negotiates the current room's video once, however many components show it. */
  receiveVideo(): void {
    const { room } = this;
    if (!room || room === this.#roomWithVideo) return;
    this.#roomWithVideo = room;
    room.showVideo(room.name.startsWith(CALL_PREFIX) ? 2 : Infinity).catch(() => (this.#roomWithVideo = undefined));
  }

  /** Keeps whispers, and so acknowledges them, until the returned function is called. */
  receiveWhispers(): () => void {
    return this.on("whisper", (whisper) => {
      const log = this.whisperLog.get();
      if (log.at(-1) !== whisper) this.whisperLog.set([...log, whisper].slice(-MAX_WHISPERS));
    });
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

/** A listener's promotion or the end of a timeout must not turn on the microphone, camera or screen. */
function stopRefusedMedia(room: Room): void {
  if ((room.self.role !== "listener" && !room.self.timedOut) || room.hasLeft) return;
  const { muted, camera, screen } = room;
  void Promise.allSettled([muted || room.setMuted(true), camera && room.setCamera(null), screen && room.stopScreen()]);
}
