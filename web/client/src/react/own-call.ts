import type { Client } from "../client.js";
import { HubbubError } from "../core/errors.js";
import type { Call } from "../core/protocol.js";
import { Seat, type SeatOptions } from "./seat.js";
import { State, type Failure } from "./state.js";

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
  #components = 0;

  constructor(readonly client: Client) {
    super({ incoming: [] });
    client.on("call", (call) => {
      const isOver = call.id === this.#own?.id && !client.calls.includes(call);
      this.#update(isOver ? { ended: call } : {});
    });
  }

  /** An effect. The hangup waits for a microtask, so that one component can replace another in the same commit. */
  show(): () => void {
    this.#components++;
    return () => queueMicrotask(() => --this.#components === 0 && this.end());
  }

  /** Makes it this tab's call instead of any earlier one, to be joined once it is accepted. */
  adopt({ id, room, media }: Call, options?: SeatOptions): void {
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
    if (this.#components === 0) this.end();
  }

  /** Releases the microphone immediately, and hangs up. Returns whether there was a call. */
  end(): boolean {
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
