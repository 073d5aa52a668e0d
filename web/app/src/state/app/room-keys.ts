import { SvelteMap } from "svelte/reactivity";
import { keyFromUrl, linkFragment } from "../../text/room-key";
import { defaultRoom, pathOfRoom, roomFromPath } from "../../text/room-name";

const maxKeys = 20;

/** The keys of the end-to-end encrypted rooms that this tab has opened. A room with a key is never joined without it. */
export class RoomKeys {
  readonly #keys = new SvelteMap<string, string>();

  of(room: string): string | undefined {
    return this.#keys.get(room);
  }

  set(room: string, key: string): void {
    this.#keys.delete(room);
    this.#keys.set(room, key);
    for (const oldest of [...this.#keys.keys()].slice(0, -maxKeys)) this.#keys.delete(oldest);
  }

  forget(room: string): void {
    this.#keys.delete(room);
  }

  /** Whether the room has a key that cannot work, because the server never encrypts the default room. */
  isUnusable(room: string): boolean {
    return room === defaultRoom && this.#keys.has(room);
  }

  /** Takes the key of a room link. It stays in the address, so that copying the address invites people. */
  readUrl(url: Pick<Location, "pathname" | "hash">): void {
    const [room, key] = [roomFromPath(url.pathname), keyFromUrl(url)];
    if (room !== "" && key !== undefined) this.set(room, key);
  }

  /** The room's path, with the current query and the room's key. */
  addressOf(room: string): string {
    return pathOfRoom(room) + location.search + linkFragment({ key: this.of(room) });
  }

  get entries(): (readonly [room: string, key: string])[] {
    return [...this.#keys];
  }
}
