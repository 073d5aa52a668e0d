import type { Client } from "../client.js";
import { HubbubError } from "../core/errors.js";
import type { Call, CallMedia } from "../core/protocol.js";
import { Seat, type SeatOptions } from "./seat.js";
import { Holders, State, type Failure } from "./state.js";

export interface CallsState {
  /** The calls that ring for the user, oldest first. */
  readonly incoming: readonly Call[];
  /** The call that this tab has placed or answered, while it rings or is accepted. */
  readonly active?: Call | undefined;
  /** The user's call in another tab or on another device. `client.hangup` ends it. */
  readonly elsewhere?: Call | undefined;
  /** This tab's previous call, whose `state` says how it ended. */
  readonly ended?: Call | undefined;
  /** Why the last action failed, or why the call has no microphone. */
  readonly error?: Failure | undefined;
}

/** Joins the call that was placed or answered in this tab, and no other. */
export class OwnCall extends State<CallsState> {
  #own: { readonly id: string; readonly seat: Seat } | undefined;
  #ends = 0;
  /** Whom we have called without getting a response. That was reported as a failure, so the call must not go on. */
  #lost: string | undefined;
  readonly holders = new Holders(() => this.end());

  constructor(readonly client: Client) {
    super({ incoming: [] });
    client.on("call", (call) => {
      if (call.to.id === this.#lost && !call.elsewhere) {
        this.#lost = undefined;
        this.#update({ error: new HubbubError(0, "disconnected", "the connection was lost while calling") });
        client.hangup(call.id).catch(() => undefined);
      }
      const isOver = call.id === this.#own?.id && !client.calls.includes(call);
      this.#update(isOver ? { ended: call } : {});
    });
  }

  /** An `end` before the server's response also ends this call. */
  async place(user: string, media?: CallMedia, options?: SeatOptions): Promise<void> {
    // The request would wait, and open the microphone when the user has given up.
    if (this.client.state === "reconnecting") throw new HubbubError(0, "disconnected", "no connection to the server");
    const ends = this.#ends;
    this.#lost = undefined;
    const call = await this.client.call(user, media).catch((error: HubbubError) => {
      if (error.isConnectionLoss) this.#lost = user;
      throw error;
    });
    if (ends === this.#ends) this.#adopt(call, options);
    else await this.client.hangup(call.id);
  }

  /** Resolves once the user has left their room for the call, so that a camera which starts next is not seen there. */
  async answer(call: Call, options?: SeatOptions): Promise<void> {
    this.#adopt(call, options); // first, because an answer may succeed although its response is lost
    await this.client.answer(call.id, true);
    await this.#own?.seat.joined;
  }

  /** Makes it this tab's call instead of any earlier one, to be joined once it is accepted. */
  #adopt({ id, room, media }: Call, options?: SeatOptions): void {
    if (id !== this.#own?.id) this.end();
    else if (!this.#own.seat.isClosed) return;
    const seat = new Seat(this.client, room, { ...(media === "video" && { video: 2 }), ...options });
    this.#own = { id, seat };
    seat.subscribe(() => {
      const { room, joining, error } = seat.get();
      // A call must not stay open without the user, unless another tab or device has it now.
      if (error instanceof HubbubError && (error.reason === "replaced" || error.data["elsewhere"])) seat.close();
      else if (!room && !joining && !seat.isClosed) this.end();
      this.#update({ error });
    });
    this.#update({ ended: undefined, error: undefined });
    if (this.holders.count === 0) this.end();
  }

  /** Like `end`, but also for a call that the page has joined through the client, as with `takeOver`. */
  hangUp(): void {
    const { calls, room } = this.client;
    const call = calls.find((call) => call.room === room?.name);
    if (!this.end() && call) void Promise.allSettled([this.client.hangup(call.id), room?.leave()]);
  }

  /** Releases the microphone immediately, and hangs up. Returns whether there was a call. */
  end(): boolean {
    this.#ends++;
    if (!this.#own || this.#own.seat.isClosed) return false;
    this.#own.seat.close();
    this.client.hangup(this.#own.id).catch(() => undefined); // the server ends it after the grace period
    this.#update({});
    return true;
  }

  #update(change: Partial<CallsState>): void {
    const { calls, user } = this.client;
    const incoming = calls.filter(({ state, to }) => state === "ringing" && to.id === user?.id);
    const own = calls.find(({ id, elsewhere }) => id === this.#own?.id && !elsewhere && !this.#own.seat.isClosed);
    if (!own) this.#own?.seat.close();
    else if (own.state === "accepted") void this.#own?.seat.join();
    const elsewhere = calls.find((call) => call.elsewhere && !incoming.includes(call));
    const active = own && incoming.includes(own) ? undefined : own;
    this.set({ ...this.get(), ...change, incoming, active, elsewhere });
  }
}
