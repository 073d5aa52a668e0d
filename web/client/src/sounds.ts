import { Emitter } from "./core/emitter.js";
import type { Sound, SoundEvent } from "./core/protocol.js";
import type { RequestFn, ServerNotification } from "./connection/rpc-types.js";

export type SoundsEvents = {
  /** A participant, possibly the local one, played a sound. Play it immediately. */
  played: (sound: SoundEvent) => void;
  /** The room's list of sounds changed. */
  changed: (room: string) => void;
};

const read = { repeat: true };
const once = { repeat: false };

/**
 * The soundboard. The application plays the sounds itself: built-in ones by name, and those of a persistent room from
 * files preloaded with `Files.load`. Methods reject with a `HubbubError`.
 */
export class Sounds extends Emitter<SoundsEvents> {
  readonly #request: RequestFn;

  /** @internal Use `Client.sounds`. */
  constructor(request: RequestFn) {
    super();
    this.#request = request;
  }

  /**
   * Plays a sound to the room, by built-in name or custom sound id. Rejects with `rate_limited` over the user's or the
   * room's rate limit.
   */
  async play(sound: string): Promise<void> {
    await this.#request("play_sound", { sound }, once);
  }

  /** Lists a persistent room's custom sounds. */
  async of(room: string): Promise<readonly Sound[]> {
    return (await this.#request("sounds", { room }, read)).sounds;
  }

  /**
   * Adds a sound to a persistent room. `file` is the id of an upload not attached to any message: a WAV file of up to 6
   * seconds.
   */
  async add(
    room: string,
    sound: { readonly file: string; readonly name: string; readonly emoji: string },
  ): Promise<Sound> {
    return (await this.#request("add_sound", { room, ...sound }, once)).sound;
  }

  async remove(room: string, sound: string): Promise<void> {
    await this.#request("remove_sound", { room, sound }, once);
  }

  /** @internal Returns false for unrelated notifications. */
  receive(...[method, params]: ServerNotification): boolean {
    if (method === "sound") this.emit("played", params);
    else if (method === "sounds_changed") this.emit("changed", params.room);
    else return false;
    return true;
  }
}
