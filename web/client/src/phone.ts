import { Emitter } from "./core/emitter.js";
import type { DialIn, PhoneCall } from "./core/protocol.js";
import type { RequestFn, ServerNotification } from "./connection/rpc-types.js";

export type PhoneEvents = {
  /** A call that this user has placed, on any device, has a new state. */
  call: (call: PhoneCall) => void;
};

const repeatable = { repeat: true };
const once = { repeat: false };
/** The number of calls that `Phone.calls` retains. */
const MAX_CALLS = 20;

/** Joining rooms by phone. Callers are participants whose `user` starts with `phone:`. Methods reject with a `HubbubError`. */
export class Phone extends Emitter<PhoneEvents> {
  readonly #request: RequestFn;
  readonly #available: () => boolean;
  #calls: readonly PhoneCall[] = [];

  /** @internal Use `Client.phone`. */
  constructor(request: RequestFn, available: () => boolean) {
    super();
    this.#request = request;
    this.#available = available;
  }

  /** Whether the server takes phone calls. Known once connected. */
  get available(): boolean {
    return this.#available();
  }

  /** The last calls that this user has placed, oldest first. Changes during a disconnection are missed. */
  get calls(): readonly PhoneCall[] {
    return this.#calls;
  }

  /** Returns a room's numbers and PIN, to whoever may invite to it. */
  dialIn(room: string): Promise<DialIn> {
    return this.#request("dial_in", { room }, repeatable);
  }

  /** Switching dial-in off revokes the PIN, and switching it on again creates a new one. For hosts. */
  setDialIn(room: string, enabled: boolean): Promise<DialIn> {
    return this.#request("set_dial_in", { room, enabled }, repeatable);
  }

  /** Revokes the PIN and creates a new one. Callers who are in the room stay. For hosts. */
  replacePin(room: string): Promise<DialIn> {
    return this.#request("replace_pin", { room }, once);
  }

  /** Names a caller for the rest of their call. An empty name restores the default. For hosts. */
  async renameCaller(room: string, user: string, name: string): Promise<void> {
    await this.#request("rename_caller", { room, user, name }, repeatable);
  }

  /**
   * Calls a number into a room, where the person gets `name`. Resolves once it is being called; the outcome follows in
   * `call` events. For hosts.
   */
  async call(room: string, number: string, { name }: { name?: string } = {}): Promise<PhoneCall> {
    const call = await this.#request("call_phone", { room, number, ...(name ? { name } : {}) }, once);
    const newer = this.#calls.find(({ id }) => id === call.id);
    if (!newer) this.#update(call);
    return newer ?? call;
  }

  /** Hangs up a call that this user has placed. */
  async cancel(call: string): Promise<void> {
    await this.#request("cancel_phone_call", { call }, repeatable);
  }

  /** @internal Returns whether the notification was handled. */
  receive(...[method, params]: ServerNotification): boolean {
    if (method === "phone_call") this.#update(params);
    return method === "phone_call";
  }

  #update(call: PhoneCall): void {
    const known = this.#calls.some(({ id }) => id === call.id);
    this.#calls = known
      ? this.#calls.map((other) => (other.id === call.id ? call : other))
      : [...this.#calls, call].slice(-MAX_CALLS);
    this.emit("call", call);
  }
}
