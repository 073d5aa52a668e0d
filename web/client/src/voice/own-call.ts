import { Emitter } from "../core/emitter.js";
import type { HubbubError } from "../core/errors.js";
import type { Call, CallMedia } from "../core/protocol.js";
import type { Seat } from "./seat.js";
import type { Failure, SeatClient, SeatRoom } from "./types.js";

/** The states of a call that the user places or answers in this client. */
export type OwnCallState =
  /** `call` has been sent. The user stays in their room. */
  | "placing"
  /** It rings for the other user. The user stays in their room. */
  | "ringing"
  /** `answer` has been sent. The user stays in their room. */
  | "answering"
  /** The response to `answer` was lost. The call is joined if it turns out to be accepted, and can be answered again. */
  | "unconfirmed"
  /** The user has left their room for the call's seat. */
  | "accepted"
  /** It has ended or failed, or another tab or device has it. Its seat is closed, unless the call has `grown`. */
  | "over";

export interface OwnCallParts<R extends SeatRoom> {
  readonly client: SeatClient<R>;
  /** Takes a seat in the call's room. */
  readonly join: (call: Call) => Seat<R>;
}

/** A call that belongs to this client. Only such a call is joined, and it never stays open without the user. */
export class OwnCall<R extends SeatRoom> extends Emitter<{ changed: () => void }> {
  /** The call as the server last reported it. Undefined while it is being placed. */
  call: Call | undefined;
  /** Whom the user has called, if they have placed it. */
  callee: string | undefined;
  seat: Seat<R> | undefined;
  /** Why it could not be placed, answered or joined. */
  error: Failure | undefined;
  readonly #parts: OwnCallParts<R>;
  #state: OwnCallState;
  /** Set after a `call` without a response. That was reported as a failure, so the call must not go on. */
  #isLost = false;

  constructor(state: "placing" | "answering", parts: OwnCallParts<R>) {
    super();
    this.#state = state;
    this.#parts = parts;
  }

  get state(): OwnCallState {
    return this.#state;
  }

  /** Resolves once it rings. A `hangUp` before the server's response also ends the call. */
  async place(user: string, media: CallMedia | undefined): Promise<void> {
    const { client } = this.#parts;
    this.callee = user;
    // Updates can overtake the response, which alone says whether they are about this call.
    const updates = new Map<string, Call>();
    const stop = client.on("call", (call) => updates.set(call.id, call));
    try {
      const placed = await client.call(user, media);
      this.call = updates.get(placed.id) ?? placed;
    } catch (error) {
      this.#isLost = (error as HubbubError).isConnectionLoss;
      this.#end(error as Failure);
      throw error;
    } finally {
      stop();
    }
    if (this.#state === "over") return this.#sendHangup(this.call);
    this.#state = "ringing";
    this.receive(this.call);
  }

  /** Resolves once the call has a seat, or is over. */
  async answer(call: Call): Promise<void> {
    this.call ??= call;
    this.#become("answering");
    try {
      const accepted = await this.#parts.client.answer(call.id, true);
      if (this.#state === "answering") this.accept(accepted);
    } catch (error) {
      if (this.#state === "answering") this.#answerFailed(error as HubbubError);
      throw error;
    }
  }

  /** Joins a call that is accepted. */
  accept(call: Call): void {
    this.call = call;
    this.#state = "accepted";
    const seat = this.#parts.join(call);
    this.seat = seat;
    seat.on("changed", () => this.#seatChanged(seat, call));
    this.emit("changed");
  }

  /** Applies an update of any of the user's calls. */
  receive(call: Call): void {
    const isLostCall = this.#isLost && call.to.id === this.callee && !call.elsewhere && isOpen(call);
    if (isLostCall) {
      this.#isLost = false;
      void this.#sendHangup(call);
    }
    if (call.id !== this.call?.id) return;
    this.call = call;
    const isTakenElsewhere = call.elsewhere === true && call.state === "accepted" && this.#state !== "accepted";
    // While answering, only the response says which device was first: older servers do not send `elsewhere`.
    const awaitsAcceptance = this.#state === "ringing" || this.#state === "unconfirmed";
    if (call.grown && this.#state === "accepted") this.#become("over");
    else if (!isOpen(call) || isTakenElsewhere) this.#end();
    else if (call.state === "accepted" && awaitsAcceptance) this.accept(call);
    else this.emit("changed");
  }

  /** Releases the devices immediately, and resolves when the server has responded. */
  async hangUp(): Promise<void> {
    if (this.#state === "over") return;
    this.#end();
    if (this.call) await this.#sendHangup(this.call);
  }

  #answerFailed(error: HubbubError): void {
    if (!error.isConnectionLoss) return this.#end(error);
    this.#state = "unconfirmed";
    if (this.call) this.receive(this.call);
  }

  #seatChanged(seat: Seat<R>, call: Call): void {
    if (seat.state !== "closed" || this.#state === "over") return;
    const reason = seat.departure?.reason ?? seat.error?.reason;
    const isRefusedForElsewhere = Boolean((seat.error as Partial<HubbubError> | undefined)?.data?.["elsewhere"]);
    // After `closed`, the tab's next page may resume it.
    const goesOnElsewhere = reason === "replaced" || reason === "closed" || isRefusedForElsewhere;
    this.#end(seat.error);
    if (!goesOnElsewhere) void this.#sendHangup(call);
  }

  #end(error?: Failure): void {
    if (this.#state !== "over") this.error = error;
    this.#state = "over";
    void this.seat?.leave();
    this.emit("changed");
  }

  async #sendHangup({ id }: Call): Promise<void> {
    await this.#parts.client.hangup(id).catch(() => undefined); // the server ends it after the grace period
  }

  #become(state: OwnCallState): void {
    this.#state = state;
    this.emit("changed");
  }
}

export function isOpen({ state }: Call): boolean {
  return state === "ringing" || state === "accepted";
}
