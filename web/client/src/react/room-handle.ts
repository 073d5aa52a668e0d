import type { Room } from "../room.js";
import type { Stay, VoiceController } from "../voice/controller.js";
import type { SeatRequest } from "../voice/seat.js";
import { Holders } from "./state.js";

/** What the components with `useRoom(name)` share. The last one to unmount leaves the room, if one of them has joined it. */
export class RoomHandle {
  /** While set, `join` does nothing. */
  isClosed = false;
  readonly holders = new Holders(() => this.#close());
  readonly #voice: VoiceController<Room>;
  readonly #name: string;
  #own: Stay<Room> | undefined;
  #leaves = 0;

  constructor(voice: VoiceController<Room>, name: string) {
    this.#voice = voice;
    this.#name = name;
  }

  /** The user's stay in this room, whoever has joined it, or else the last one that was joined here. */
  get stay(): Stay<Room> | undefined {
    const { stay } = this.#voice;
    return stay?.seat.name === this.#name ? stay : this.#own;
  }

  async join(request: () => SeatRequest<Room>): Promise<void> {
    const leaves = this.#leaves;
    await Promise.resolve(); // in StrictMode, a child's effect runs before the one that reopens the handle
    if (this.isClosed || leaves !== this.#leaves) return;
    this.#own = this.#voice.join(this.#name, { ...request(), waitsForServer: true });
    await this.#own.seat.settled();
  }

  /** Also cancels a `join`. */
  readonly leave = (): void => {
    this.#leaves++;
    void this.stay?.seat.leave();
  };

  #close(): void {
    const own = this.#own;
    this.isClosed = true;
    this.#own = undefined;
    void own?.seat.leave();
  }
}
