import type { Client } from "../client.js";
import { onAbort } from "../core/abort.js";
import { HubbubError } from "../core/errors.js";
import { joinRoom } from "../element/visit.js";
import type { JoinOptions } from "../media/room-options.js";
import type { Room } from "../room.js";
import { Holders, State, type Failure } from "./state.js";

/** Without `microphone`, it is opened if the user may speak and has one. */
export type SeatOptions = Omit<JoinOptions, "signal">;

export interface SeatState {
  /** Set while the user is in this room. */
  readonly room?: Room;
  readonly joining: boolean;
  /** Why the join failed, why the user was taken out of the room, or why they have no microphone. */
  readonly error?: Failure | undefined;
}

/** The membership of one room, on behalf of components or a call. */
export class Seat extends State<SeatState> {
  /** While set, `join` does nothing. */
  isClosed = false;
  readonly holders = new Holders(() => {
    this.close();
    this.set(this.initial);
  });
  /** Resolves when the latest `join` has succeeded or failed. */
  joined = Promise.resolve();
  #key: SeatOptions["key"];
  #visit: AbortController | undefined;

  constructor(
    readonly client: Client,
    readonly name: string,
    readonly options: SeatOptions = {},
  ) {
    super({ joining: false });
  }

  /** Leaves any other room or call first. A failure sets `error`. */
  join(options = this.options): Promise<void> {
    // A visit without this key is not the encrypted room that is asked for.
    if (options.key && options.key !== this.#key && options.key !== this.get().room?.key) this.leave();
    if (this.#visit) return this.joined;
    this.#key = options.key;
    return (this.joined = this.#enter(options));
  }

  async #enter(options: SeatOptions): Promise<void> {
    const over = (this.#visit = new AbortController());
    await Promise.resolve(); // in StrictMode, a child's effect runs before the one that reopens the seat
    if (this.isClosed || over.signal.aborted) return this.#end(over);
    const { client, name } = this;
    let error: Failure | undefined;
    this.set({ joining: true });
    try {
      const room = await (options.microphone === undefined
        ? joinRoom({ room: name, over }, client, { muted: false, ...options }, (cause) => (error = cause))
        : client.join(name, { ...options, signal: over.signal }));
      onAbort(over.signal, () => void room.leave());
      if (room.hasLeft) return this.#end(over);
      room.on("left", (_, why) => this.#end(over, why && new HubbubError(why.code, why.reason, why.message)));
      room.on("microphone", (_, error) => room.hasLeft || this.set({ room, joining: false, error }));
      this.set({ room, joining: false, error });
    } catch (cause) {
      this.#end(over, cause as Failure);
    }
  }

  /** Also cancels a `join`. */
  readonly leave = (): void => this.#end(this.#visit);

  close(): void {
    this.isClosed = true;
    this.leave();
  }

  #end(visit: AbortController | undefined, error?: Failure): void {
    if (!visit || visit !== this.#visit) return;
    this.#visit = undefined;
    visit.abort();
    this.set({ joining: false, error });
  }
}
