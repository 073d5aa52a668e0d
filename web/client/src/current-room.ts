import type { Calls } from "./calls.js";
import { AbsenceWatch } from "./connection/absence.js";
import type { Link } from "./connection/link.js";
import type { Rejoin } from "./connection/session.js";
import { TabClaims } from "./connection/tab-claims.js";
import { abortable, onAbort } from "./core/abort.js";
import { HubbubError } from "./core/errors.js";
import type { ClientOptions } from "./core/options.js";
import { resolveJoin } from "./encryption/join-link.js";
import { CALL_PREFIX, GROUP_CHAT_PREFIX, wantsEncryption } from "./encryption/room-encryption.js";
import { acquirePreferred, trackOf } from "./media/microphone.js";
import type { JoinOptions } from "./media/room-options.js";
import { Spare } from "./media/spare.js";
import type { Rings } from "./rings.js";
import { Room, type RoomParts } from "./room.js";

export interface CurrentRoomParts extends RoomParts {
  readonly options: ClientOptions;
  readonly calls: Calls;
  readonly rings: Pick<Rings, "invitesTo">;
  readonly connect: () => Promise<unknown>;
  /** Called for each joined room, before `join` resolves. */
  readonly entered: (room: Room) => void;
}

/** The one room that a client is in. Joins run one at a time, and none outlives the session's lifetime. */
export class CurrentRoom {
  readonly #parts: CurrentRoomParts;
  #room: Room | undefined;
  #queue: Promise<unknown> = Promise.resolve();
  /** The connection for the next join: the previous room's, or that of `prepareMedia`. */
  #spare: Promise<Spare | undefined> | undefined;
  /** Resolves once the last `leave` has been sent. */
  #leaving: Promise<unknown> | undefined;
  #absence: AbsenceWatch | undefined;
  #tabs: TabClaims | undefined;

  constructor(parts: CurrentRoomParts) {
    this.#parts = parts;
  }

  get room(): Room | undefined {
    return this.#room?.hasLeft ? undefined : this.#room;
  }

  join(name: string, options: JoinOptions): Promise<Room> {
    const cancel = new AbortController();
    const { lifetime } = this.#parts.session;
    const stops = [
      onAbort(lifetime, () => cancel.abort(lifetime.reason)),
      onAbort(options.signal, () => cancel.abort(new HubbubError(0, "closed", "the join was cancelled"))),
    ];
    const queue = this.#queue;
    const requestedAt = options.requestedAt ?? this.#requestedAt(name, options);
    const joined = abortable(
      queue.then(() => this.#join(name, { ...options, requestedAt }, cancel.signal)),
      cancel.signal,
    );
    // A join that is cancelled in the queue must not let the next one overtake the first.
    this.#queue = Promise.allSettled([queue, joined]);
    return joined.finally(() => stops.forEach((stop) => stop()));
  }

  /** Starts the media connection of the next `join`, while the session connects. */
  prepareMedia(): void {
    const { session } = this.#parts;
    if (session.state === "connecting") this.#spare = Spare.negotiate(session);
  }

  /** Rejoins the room, if any, on a new link. */
  async rejoin(link: Link, how: Rejoin): Promise<{ mediaReady: Promise<void> }> {
    this.checkAbsence();
    const rejoined = await this.room?.rejoin(link, how);
    this.#claimAmongTabs();
    return rejoined ?? { mediaReady: Promise.resolve() };
  }

  /** Watches for an absence from now until the session's lifetime ends. */
  connected(): void {
    const { session, options } = this.#parts;
    if (!options.muteAfterAbsence || this.#absence) return;
    this.#absence = new AbsenceWatch(
      () => session.state === "connected",
      () => options.muteAfterAbsence && this.room?.stopAfterAbsence(),
    );
    onAbort(session.lifetime, () => {
      this.#absence?.close();
      this.#absence = undefined;
    });
  }

  /** Applies an absence that no timer has noticed yet. */
  checkAbsence(): void {
    this.#absence?.check();
  }

  /** Leaves a call that is over, or continues one that has grown. */
  followCall(): void {
    const { room } = this;
    const { calls } = this.#parts;
    if (room && calls.hasFinished(room.name)) void room.leave();
    else if (room && calls.hasGrown(room.name)) room.grow();
  }

  #isGroupCall(name: string): boolean {
    const { calls, rings } = this.#parts;
    const wasRungInto = name.startsWith(CALL_PREFIX) && rings.invitesTo(name);
    return name.startsWith(GROUP_CHAT_PREFIX) || wasRungInto || calls.hasGrown(name);
  }

  /** A call's room is joined in response to the server. The user asked for it when they placed or answered the call. */
  #requestedAt(name: string, { takeOver, groupCall }: JoinOptions): number {
    const isOwnCall = name.startsWith(CALL_PREFIX) && !takeOver && !groupCall && !this.#isGroupCall(name);
    return (isOwnCall ? this.#parts.calls.takenAt : undefined) ?? Date.now();
  }

  async #join(nameOrLink: string, given: JoinOptions, signal: AbortSignal): Promise<Room> {
    signal.throwIfAborted();
    const { calls } = this.#parts;
    const { room: name, key } = resolveJoin(nameOrLink, given.key);
    const options = {
      ...given,
      ...(key !== undefined && { key }),
      ...(this.#isGroupCall(name) && { groupCall: true }),
    };
    const encrypted = wantsEncryption(name, options); // rejects bad options before anything is left
    if (this.room?.name === name && (options.key === undefined || options.key === this.room.key)) return this.room;
    calls.checkJoin(name, { takeOver: options.takeOver === true, exclusive: this.#parts.options.exclusive === true });
    const isPlain = !encrypted && !options.music && options.video === undefined && options.slots !== 0;
    if (this.room) this.#spare = this.#leaving = this.room.leaveForAnother(isPlain);
    const spare = this.#spare;
    this.#spare = undefined;
    try {
      await this.#leaving;
      return await this.#enter(name, options, isPlain ? spare : undefined, signal);
    } finally {
      void spare?.then((unused) => unused?.close());
    }
  }

  async #enter(
    name: string,
    options: JoinOptions,
    spare: Promise<Spare | undefined> | undefined,
    signal: AbortSignal,
  ): Promise<Room> {
    signal.throwIfAborted();
    const { calls } = this.#parts;
    const { microphone } = options;
    const owned = microphone === true;
    // In parallel, because the permission prompt may take a while.
    const [track, connected] = await Promise.allSettled([
      owned ? acquirePreferred(options.microphoneId) : trackOf(microphone),
      abortable(this.#connect(name, options), signal),
    ]);
    if (track.status === "rejected") throw track.reason;
    let room: Room;
    try {
      if (connected.status === "rejected") throw connected.reason;
      room = await Room.enter(this.#parts, name, options, { track: track.value, owned, spare: await spare }, signal);
      signal.throwIfAborted();
    } catch (error) {
      if (owned && track.value?.readyState === "live") track.value.stop();
      throw error;
    }
    this.checkAbsence(); // before it would count for this room
    this.#room = room;
    this.#guard(room, options);
    this.#parts.entered(room);
    // The call has ended during the join. The caller needs time to listen for `left`.
    if (calls.hasFinished(name) || calls.hasGrown(name)) setTimeout(() => this.followCall());
    return room;
  }

  /** Connects, with the token for the room if the application has one. */
  async #connect(room: string, { token }: JoinOptions): Promise<void> {
    const { session } = this.#parts;
    if (token !== undefined) session.setToken(token);
    await this.#parts.connect();
    if (token !== undefined) return session.applyToken();
    const granted = session.welcome.grants.room;
    if (granted === "*" || granted === room || room.startsWith(CALL_PREFIX)) return;
    // The server decides: it may admit the user for another reason.
    await session.applyToken({ fetchAgain: true }).catch(() => undefined);
  }

  /** Applies the client's options that keep the user from being heard unawares, until the room is left. */
  #guard(room: Room, { requestedAt = Date.now() }: JoinOptions): void {
    const isOutdated = this.#parts.options.muteAfterAbsence && this.#absence?.outdates(requestedAt);
    if (isOutdated) room.stopAfterAbsence(true);
    this.#claimAmongTabs();
    room.on("left", () => this.#claimAmongTabs());
  }

  /** Announces an exclusive client's room to the browser's other tabs. Outside a room, it stops listening to them. */
  #claimAmongTabs(): void {
    const { session, options, calls } = this.#parts;
    const { room } = this;
    if (!room || !options.exclusive) {
      this.#tabs?.close();
      this.#tabs = undefined;
      return;
    }
    if (this.#tabs) return this.#tabs.announce();
    const joinedAt = Date.now() * 1_000; // for a server that gives no claim
    this.#tabs = new TabClaims({
      own: () => ({ server: session.url, user: room.self.user, room: room.name, claim: room.claim ?? joinedAt }),
      isOwnCall: (name) => calls.open.some((call) => call.room === name),
      displaced: (to) => {
        const call = calls.open.find((call) => call.room === room.name && call.room !== to);
        room.displace(to);
        if (call) calls.hangup(call.id).catch(() => undefined);
      },
    });
  }
}
