import type { RequestFn, ServerNotification } from "./connection/rpc-types.js";
import { Emitter } from "./core/emitter.js";
import type { GroupCall } from "./core/protocol.js";
import { GROUP_CHAT_PREFIX } from "./encryption/room-encryption.js";

/** Milliseconds between checks while a call runs. Nobody announces the end of one whose only node has failed. */
const RECHECK = 30_000;

export type GroupCallEvents = {
  /** `running` has changed. */
  changed: () => void;
};

/** The calls of the user's group chats. It needs `ClientOptions.conversations`. */
export class GroupCalls extends Emitter<GroupCallEvents> {
  readonly #request: RequestFn;
  readonly #isConnected: () => boolean;
  #running: ReadonlyMap<string, GroupCall> = new Map();
  /** For each request under way, the notifications since it was sent, which are newer than its result. */
  readonly #overtaking = new Set<GroupCall[]>();
  #watchers = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** @internal */
  constructor(request: RequestFn, isConnected: () => boolean) {
    super();
    this.#request = request;
    this.#isConnected = isConnected;
  }

  /** By conversation ID. It is complete only during `watch`, and is replaced on each change. */
  get running(): ReadonlyMap<string, GroupCall> {
    return this.#running;
  }

  /** The room to `join` for a group chat's call. The first member who joins starts it, and rings the others. */
  roomOf(conversation: string): string {
    return GROUP_CHAT_PREFIX + conversation;
  }

  /** Keeps `running` complete, also after a reconnect, until the returned function is called. */
  watch(): () => void {
    let isWatching = true;
    this.#watchers++;
    this.refresh();
    return () => {
      if (isWatching) this.#watchers--;
      isWatching = false;
    };
  }

  /** Loads the calls again, as after the user was added to a group chat. */
  refresh(): void {
    clearTimeout(this.#timer);
    if (this.#watchers > 0 && this.#isConnected()) void this.#load();
  }

  /** @internal */
  receive(...[method, params]: ServerNotification): boolean {
    if (method !== "group_call") return false;
    for (const newer of this.#overtaking) newer.push(params.call);
    this.#show([...this.#running.values(), params.call]);
    return true;
  }

  /** @internal */
  close(): void {
    clearTimeout(this.#timer);
  }

  async #load(): Promise<void> {
    const newer: GroupCall[] = [];
    this.#overtaking.add(newer);
    try {
      const { calls } = await this.#request("group_calls", {}, { repeat: false });
      this.#show([...calls, ...newer]);
    } catch {
      this.#recheckLater(); // an earlier release has no such method
    } finally {
      this.#overtaking.delete(newer);
    }
  }

  /** Of two states of a call, the later one counts. */
  #show(calls: readonly GroupCall[]): void {
    const latest = new Map(calls.map((call) => [call.conversation, call]));
    this.#running = new Map([...latest].filter(([, { people }]) => people.length > 0));
    this.#recheckLater();
    this.emit("changed");
  }

  #recheckLater(): void {
    clearTimeout(this.#timer);
    if (this.#running.size > 0 && this.#isConnected()) this.#timer = setTimeout(() => this.refresh(), RECHECK);
  }
}
