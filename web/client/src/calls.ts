import { HubbubError } from "./core/errors.js";
import type { Call, CallMedia, CallResult, CallState } from "./core/protocol.js";
import type { RequestFn } from "./connection/rpc-types.js";

/** Number of finished calls retained to recognize late updates. */
const MAX_FINISHED = 100;

/** A call's state only advances. */
const progress: Record<CallState, number> = { ringing: 1, accepted: 2, declined: 3, cancelled: 3, missed: 3, ended: 3 };
const FINISHED = 3;

/**
 * Tracks the user's calls across devices. Updates arrive in any order from responses, notifications and the `connect`
 * result.
 */
export class Calls {
  readonly #request: RequestFn;
  readonly #changed: (call: Call) => void;
  readonly #known = new Map<string, Call>();
  #open: readonly Call[] = [];
  /** The ids of the calls that we saw another session place or answer. */
  readonly #witnessed = new Set<string>();
  /** When this client last placed or accepted a call, in Unix milliseconds. */
  takenAt: number | undefined;

  constructor(request: RequestFn, changed: (call: Call) => void) {
    this.#request = request;
    this.#changed = changed;
  }

  /** Calls that are ringing or accepted. */
  get open(): readonly Call[] {
    return this.#open;
  }

  /** Whether `room` is known to have ended with its call. */
  hasFinished(room: string): boolean {
    const call = this.#ofRoom(room);
    return call !== undefined && progress[call.state] === FINISHED && !call.grown;
  }

  /** Whether `room` is known to go on as a group call. */
  hasGrown(room: string): boolean {
    return this.#ofRoom(room)?.grown === true;
  }

  /** @internal Whether `room` is that of a call with a bot. */
  isWithBot(room: string): boolean {
    const call = this.#ofRoom(room);
    return Boolean(call?.toBot ?? call?.fromBot);
  }

  #ofRoom(room: string): Call | undefined {
    return [...this.#known.values()].find((call) => call.room === room);
  }

  /**
   * Throws for a call that another session has, before the client has left its room and opened the microphone. A client
   * that has connected since may be one that the application hands it to, unless it is `exclusive`.
   */
  checkJoin(room: string, { takeOver = false, exclusive = false }): void {
    const call = this.#open.find((call) => call.room === room);
    if (!call?.elsewhere) return;
    if (takeOver) this.#witnessed.delete(call.id);
    else if (exclusive || this.#witnessed.has(call.id))
      throw new HubbubError(409, "conflict", "another tab or device has this call", { elsewhere: room });
  }

  /** Not retried, because it would ring twice. */
  async call(to: string, media: CallMedia): Promise<Call> {
    this.takenAt = Date.now();
    return this.#record(await this.#request("call", { to, media }, { repeat: false }));
  }

  /** Not retried: a second accept is indistinguishable from another device having accepted. */
  async answer(id: string, accept: boolean): Promise<Call> {
    if (accept) this.takenAt = Date.now();
    return this.#record(await this.#request("answer", { call: id, accept }, { repeat: false }));
  }

  async hangup(id: string): Promise<Call | undefined> {
    try {
      return this.#record(await this.#request("hangup", { call: id }, { repeat: true }));
    } catch (error) {
      // The other party hung up first, or the first attempt succeeded and its response was lost.
      if (error instanceof HubbubError && (error.code === 409 || error.code === 404)) return this.#known.get(id);
      throw error;
    }
  }

  /** Applies a notification. */
  notified(call: Call): void {
    if (call.elsewhere && !this.#known.get(call.id)?.elsewhere) this.#witnessed.add(call.id);
    this.#receive(call);
  }

  #receive(call: Call): void {
    const before = this.#known.get(call.id);
    if (before && progress[before.state] >= progress[call.state]) return;
    this.#known.delete(call.id);
    this.#known.set(call.id, call);
    this.#update();
    this.#changed(call);
  }

  /** Reconciles with the calls listed by a new connection. Unlisted calls ended in the meantime. */
  restore(listed: readonly Call[] = [], resumed = true): void {
    const ids = new Set(listed.map((call) => call.id));
    for (const call of this.#open) {
      const state = call.state === "accepted" ? "ended" : "missed";
      if (!ids.has(call.id)) this.#receive({ ...call, state, ...(!resumed && { interrupted: true }) });
    }
    for (const call of listed) this.#receive(call);
  }

  #record({ call }: CallResult): Call {
    this.#receive(call);
    return call;
  }

  #update(): void {
    const calls = [...this.#known.values()];
    const finished = calls.filter((call) => progress[call.state] === FINISHED);
    for (const call of finished.slice(0, Math.max(0, finished.length - MAX_FINISHED))) this.#known.delete(call.id);
    this.#open = calls.filter((call) => progress[call.state] < FINISHED);
    for (const { id } of finished) this.#witnessed.delete(id);
  }
}
