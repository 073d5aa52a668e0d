import { Emitter } from "../core/emitter.js";
import { HubbubError } from "../core/errors.js";
import { omit } from "../core/omit.js";
import type { Call, CallMedia, MovedEvent } from "../core/protocol.js";
import { CALL_PREFIX } from "../encryption/room-encryption.js";
import type { MuteMemory } from "./kept-mute.js";
import { OwnCall } from "./own-call.js";
import { Seat, type SeatRequest } from "./seat.js";
import type { Failure, SeatClient, SeatRoom } from "./types.js";

export interface VoiceOptions<R extends SeatRoom> {
  /** By default, a mute lasts as long as the controller. */
  readonly memory?: MuteMemory;
  /** Joins instead of `client.join`, for a client that gives its application's own joins to `adopt`. */
  readonly join?: SeatClient<R>["join"];
}

/** It is read when the call is accepted. */
export type CallRequest<R extends SeatRoom> = (call: Call) => SeatRequest<R>;

/** The seats that follow from one `join`: the first, and those that moves lead to. */
export interface Stay<R extends SeatRoom> {
  /** The latest seat. */
  seat: Seat<R>;
  /** The host's move that has led to it. */
  move?: MovedEvent | undefined;
  /** Why the last move's destination has refused the user, who then went back. */
  refusal?: Failure | undefined;
}

/**
 * Where one client's user is in voice. The app, `<hubbub-room>` and the React hooks all join, switch, call and mute
 * through it. It combines two state machines: a `Seat`, and an `OwnCall` that takes a seat once it is accepted.
 *
 * - The user has one seat, and the latest request wins.
 * - A room ends the call that the user is in, and an accepted call ends their room.
 * - Only the user unmutes. See `KeptMute` for what lasts from seat to seat.
 */
export class VoiceController<R extends SeatRoom> extends Emitter<{ changed: () => void }> {
  readonly #client: SeatClient<R>;
  readonly #options: VoiceOptions<R>;
  readonly #memory: MuteMemory;
  readonly #stopListening: () => void;
  /** The stay whose room the user is in. It lasts until the client leaves that, which a bad request does not cause. */
  #admitted: { readonly stay: Stay<R>; readonly seat: Seat<R> } | undefined;
  /** The stay whose seat is `joining` or `waiting`. */
  #entering: Stay<R> | undefined;
  #call: OwnCall<R> | undefined;

  constructor(client: SeatClient<R>, options: VoiceOptions<R> = {}) {
    super();
    this.#client = client;
    this.#options = options;
    this.#memory = options.memory ?? { kept: "unset" };
    this.#stopListening = client.on("call", (call) => {
      this.#call?.receive(call);
      this.emit("changed");
    });
  }

  /** Where the user is, or is about to be. */
  get stay(): Stay<R> | undefined {
    return this.#entering ?? this.#admitted?.stay;
  }

  get seat(): Seat<R> | undefined {
    return this.stay?.seat;
  }

  /** The room or call whose seat is `seated`. */
  get room(): R | undefined {
    const seat = this.#admitted?.seat;
    return seat?.state === "seated" ? seat.room : undefined;
  }

  /** The latest call that was placed or answered here. It may be over. */
  get call(): OwnCall<R> | undefined {
    return this.#call;
  }

  /** Joins a room, unless the user is in it or is joining it. It hangs up the call that they are in. */
  join(name: string, request: SeatRequest<R>): Stay<R> {
    const { stay } = this;
    if (stay?.seat.name === name) {
      const { seat } = stay;
      const hasKey = request.key === undefined || [seat.request.key, seat.room?.key].includes(request.key);
      if (hasKey && seat.state !== "waiting") return stay;
      void seat.leave();
    }
    if (this.#callRoom !== undefined && this.#callRoom !== name) void this.hangUp();
    return this.#begin({ seat: this.#newSeat(name, request, placeOf(name)) });
  }

  /** Applies the controller's rules to a room that the application has joined through the client. */
  adopt(room: R, request: SeatRequest<R>): Seat<R> | undefined {
    const isTaken = this.#admitted?.seat.room === room || this.#entering?.seat.state === "joining";
    if (isTaken) return undefined;
    const seat = this.#newSeat(room.name, { ...request, microphone: false, muted: room.muted }, placeOf(room.name));
    this.#track({ seat });
    seat.admit(room, room.muted);
    return seat;
  }

  /**
   * Takes the user to another room with their mute state and camera, or back to this one if that refuses them. `changes`
   * apply only there. Resolves to whether they have arrived.
   */
  async switchTo(name: string, changes: Partial<SeatRequest<R>> = {}, move?: MovedEvent): Promise<boolean> {
    const { stay } = this;
    const from = stay?.seat;
    if (!stay || !from?.room || from.place === "call") return false;
    const carried = carriedFrom(from, from.room);
    const { key } = from.room;
    const there = this.#newSeat(name, { ...carried, ...changes }, "room");
    // Before the controller's own listener, so that front ends never see the user without a seat.
    there.on("changed", () => {
      const wasRefused = there.state === "closed" && there.error && there.error.reason !== "closed" && !there.room;
      if (!wasRefused || stay.seat !== there) return;
      stay.refusal = there.error;
      stay.move = undefined;
      const back = { ...carried, muted: !there.talks, ...(key !== undefined && { key }) };
      stay.seat = this.#newSeat(from.name, back, "room");
      this.#begin(stay);
    });
    Object.assign(stay, { seat: there, move, refusal: undefined });
    this.#begin(stay);
    await there.entered();
    await stay.seat.entered();
    return there.state === "seated";
  }

  /** Follows a host's move out of the user's room. */
  follow(move: MovedEvent): void {
    if (this.seat?.room?.name === move.from) void this.switchTo(move.room, {}, move);
  }

  /** Mutes or unmutes the user's seat, or without one their next. */
  async setMuted(muted: boolean): Promise<void> {
    const { seat } = this;
    if (!seat) this.#memory.kept = muted ? "muted" : "unmuted";
    // A request that the client refuses leaves the user in their room.
    const previous = this.#admitted?.seat;
    const done = Promise.all([seat?.setMuted(muted), muted && previous !== seat && previous?.setMuted(true)]);
    this.emit("changed");
    await done;
  }

  /** Rings a user, instead of any other. Resolves once it rings. The call is joined when it is accepted. */
  async place(user: string, media: CallMedia | undefined, request: CallRequest<R>): Promise<void> {
    const earlier = this.#call;
    if (earlier?.state === "accepted") throw new HubbubError(409, "conflict", "you are in a call");
    if (earlier?.callee === user && earlier.state !== "over") return;
    await this.#newCall("placing", request).place(user, media);
  }

  /** Accepts a call, instead of any other. Resolves once it has a seat, or is over. */
  async answer(call: Call, request: CallRequest<R>): Promise<void> {
    const earlier = this.#call?.call?.id === call.id ? this.#call : undefined;
    if (earlier?.state === "answering" || earlier?.state === "accepted")
      throw new HubbubError(409, "conflict", "you have answered this call");
    const own = earlier?.state === "unconfirmed" ? earlier : this.#newCall("answering", request);
    await own.answer(call);
  }

  /** Joins an accepted call that the tab's previous page was in. */
  resumeCall(call: Call, request: CallRequest<R>): void {
    this.#newCall("answering", request).accept(call);
  }

  /** Ends the user's call, also one that the application has joined through the client. It never rejects. */
  async hangUp(): Promise<void> {
    if (this.#call && this.#call.state !== "over") return this.#call.hangUp();
    if (this.seat?.isGroupCall) return this.seat.leave();
    const room = this.#client.room;
    const call = this.#client.calls.find((call) => call.room === room?.name);
    if (call) await Promise.allSettled([this.#client.hangup(call.id), room?.leave()]);
  }

  /** Stops following a client that outlives the controller. */
  close(): void {
    this.#stopListening();
  }

  /** The room of the call that the user is in. */
  get #callRoom(): string | undefined {
    if (this.#call?.state === "accepted") return this.#call.call?.room;
    return this.#client.calls.find((call) => call.room === this.#client.room?.name)?.room;
  }

  #newCall(state: "placing" | "answering", request: CallRequest<R>): OwnCall<R> {
    void this.#call?.hangUp();
    const requestedAt = Date.now();
    const join = (call: Call) => {
      const title = () => (call.from.id === this.#client.user?.id ? call.to : call.from).name;
      const video = call.media === "video" ? { video: 2 } : {};
      const seat = this.#newSeat(call.room, { ...video, requestedAt, title, ...request(call) }, "call");
      return this.#begin({ seat }).seat;
    };
    const own = new OwnCall(state, { client: this.#client, join });
    own.on("changed", () => this.emit("changed"));
    this.#call = own;
    this.emit("changed");
    return own;
  }

  #newSeat(name: string, request: SeatRequest<R>, place: "room" | "call"): Seat<R> {
    const client = this.#client;
    const { join = (name, options) => client.join(name, options) } = this.#options;
    return new Seat(name, request, { client, join, memory: request.memory ?? this.#memory, place });
  }

  #begin(stay: Stay<R>): Stay<R> {
    const { seat } = stay;
    this.#track(stay);
    if (seat.state !== "closed") void seat.start();
    return stay;
  }

  /** Makes a stay's new seat the latest request. */
  #track(stay: Stay<R>): void {
    const { seat } = stay;
    const outdated = this.#entering === stay ? undefined : this.#entering?.seat;
    this.#entering = stay;
    seat.on("changed", () => this.#seatChanged(stay, seat));
    void outdated?.leave();
  }

  #seatChanged(stay: Stay<R>, seat: Seat<R>): void {
    const isEntering = seat.state === "joining" || seat.state === "waiting";
    if (!isEntering && this.#entering?.seat === seat) this.#entering = undefined;
    const previous = this.#admitted?.seat;
    if (seat.state === "closed" && previous === seat) this.#admitted = undefined;
    const endsStay = seat.state === "closed" && stay.seat === seat;
    if (endsStay && this.#admitted?.stay === stay) void previous?.leave(); // a move was cancelled as it began
    if (seat.state !== "closed" && !isEntering && previous !== seat) {
      this.#admitted = { stay, seat };
      previous?.handOver(); // it is still open only if the client has returned its room again
    }
    this.emit("changed");
  }
}

export function placeOf(name: string): "room" | "call" {
  return name.startsWith(CALL_PREFIX) ? "call" : "room";
}

/** The request that continues a seat in another room. What belongs to one room, such as its key, is left out. */
function carriedFrom<R extends SeatRoom>({ request, talks }: Seat<R>, room: R): SeatRequest<R> {
  const { microphone } = request;
  const carried = omit(request, ["key", "encryption", "claim", "requestedAt", "ready", "waitsForServer", "microphone"]);
  const givenTrack = typeof microphone === "object" ? microphone : undefined;
  const staysWithout = microphone === false && !room.microphone;
  return {
    ...carried,
    ...(givenTrack && { microphone: givenTrack }),
    ...(staysWithout && { microphone: false }),
    muted: !talks,
    camera: room.camera !== null,
  };
}
