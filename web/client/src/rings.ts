import type { RequestFn, ServerNotification } from "./connection/rpc-types.js";
import { Emitter } from "./core/emitter.js";
import { HubbubError } from "./core/errors.js";
import type { Ring, RingResult } from "./core/protocol.js";

/** Number of stopped rings retained to recognize late updates. */
const MAX_STOPPED = 200;

export type RingEvents = {
  /** A ring from or to the user has started or stopped, on any device. */
  ring: (ring: Ring) => void;
};

/**
 * Invites users to the room that this client is in, by ringing all their devices. To accept a ring, `join` its `room`.
 * Updates arrive in any order from responses, notifications and the `connect` result.
 */
export class Rings extends Emitter<RingEvents> {
  readonly #request: RequestFn;
  readonly #room: () => object | undefined;
  readonly #known = new Map<string, Ring>();
  #ringing: readonly Ring[] = [];

  /** @internal */
  constructor(request: RequestFn, room: () => object | undefined) {
    super();
    this.#request = request;
    this.#room = room;
  }

  /** The rings from and to the user that have not stopped, oldest first. The array is replaced on each change. */
  get ringing(): readonly Ring[] {
    return this.#ringing;
  }

  /**
   * Rings a user, and resolves once their devices ring. In a call between two users, the other party is asked first: that
   * is a ring with `adds`. Unless they approve it, this rejects with its state in `data.proposal`. It also
   * rejects if the client leaves the room before the ring is sent.
   */
  async send(user: string): Promise<Ring> {
    const room = this.#room();
    const ring = await this.#ring(user, room);
    if (!ring.adds) return ring;
    const { state } = await this.#stopped(ring);
    if (state === "accepted") return this.#ring(user, room);
    throw new HubbubError(403, "forbidden", "the other party has not agreed", { proposal: state });
  }

  /** Agrees to a ring with `adds`. The call becomes a group call, to which every participant can add others. */
  async approve(id: string): Promise<Ring> {
    return this.#record(await this.#request("approve_ring", { ring: id }, { repeat: false }));
  }

  /** Declines a ring on all devices, or cancels the user's own. It does nothing for one that has stopped. */
  async stop(id: string): Promise<void> {
    try {
      this.#record(await this.#request("stop_ring", { ring: id }, { repeat: true }));
    } catch (error) {
      const hasStopped = error instanceof HubbubError && (error.code === 409 || error.code === 404);
      if (!hasStopped) throw error;
    }
  }

  /** @internal Whether a recent ring has invited somebody to this room. */
  invitesTo(room: string): boolean {
    return [...this.#known.values()].some((ring) => ring.room === room && !ring.adds);
  }

  /** @internal */
  receive(...[method, params]: ServerNotification): boolean {
    if (method === "ring") this.#record(params);
    return method === "ring";
  }

  /** @internal Reconciles with the rings listed by a new connection. Unlisted ones have stopped meanwhile. */
  restore(listed: readonly Ring[] = []): void {
    const gone = this.#ringing.filter(({ id }) => !listed.some((ring) => ring.id === id));
    for (const ring of gone) this.#record({ ring: { ...ring, state: "missed" } });
    for (const ring of listed) this.#record({ ring });
  }

  /** Not repeated, because it would ring twice. The request names no room, so it must not reach a later one. */
  async #ring(to: string, room: object | undefined): Promise<Ring> {
    const check = () => {
      if (this.#room() !== room) throw new HubbubError(0, "closed", "the room was left");
    };
    return this.#record(await this.#request("ring", { to }, { repeat: false, check }));
  }

  #stopped(ring: Ring): Promise<Ring> {
    if (ring.state !== "ringing") return Promise.resolve(ring);
    return new Promise((resolve) => {
      const stop = this.on("ring", (now) => {
        if (now.id !== ring.id) return;
        stop();
        resolve(now);
      });
    });
  }

  /** Returns the ring's latest state. */
  #record({ ring }: RingResult): Ring {
    const before = this.#known.get(ring.id);
    const isNews = !before || (before.state === "ringing" && ring.state !== "ringing");
    if (!isNews) return before;
    this.#known.set(ring.id, ring);
    const all = [...this.#known.values()];
    const stopped = all.filter(({ state }) => state !== "ringing");
    for (const { id } of stopped.slice(0, -MAX_STOPPED)) this.#known.delete(id);
    this.#ringing = all.filter(({ state }) => state === "ringing");
    this.emit("ring", ring);
    return ring;
  }
}
