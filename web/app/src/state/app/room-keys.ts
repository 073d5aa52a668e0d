import { guardRoomKey, isRoomKey } from "@hubbub/client";
import { SvelteMap, SvelteSet } from "svelte/reactivity";
import { keyFromUrl, linkFragment } from "../../text/room-key";
import { defaultRoom, pathOfRoom, roomFromPath } from "../../text/room-name";
import { EncryptedRooms } from "./encrypted-rooms";
import { openTabChannel } from "./tab-channel";

const maxKeys = 20;

/** A changed link, for the other tabs that have the old one. */
interface Replacement {
  readonly room: string;
  readonly old: string;
  readonly key: string;
}

/** The keys of the end-to-end encrypted rooms that this tab has opened. A room with a key is never joined without it. */
export class RoomKeys {
  readonly #keys = new SvelteMap<string, string>();
  readonly #exposed = new SvelteSet<string>();
  /** Keys that a host has replaced. The browser's history still has them. */
  readonly #replaced = new SvelteSet<string>();
  readonly #encrypted = new EncryptedRooms();
  #otherTabs: BroadcastChannel | undefined;

  of(room: string): string | undefined {
    return this.#keys.get(room);
  }

  /** The rooms that this tab can join with a key. */
  get rooms(): string[] {
    return [...this.#keys.keys()].filter((room) => !this.isUnusable(room));
  }

  set(room: string, key: string): void {
    this.#keys.delete(room);
    this.#keys.set(room, key);
    for (const oldest of [...this.#keys.keys()].slice(0, -maxKeys)) this.#keys.delete(oldest);
    this.markEncrypted(room);
    guardRoomKey(key);
    this.#otherTabs?.postMessage([key]);
  }

  /** Stores a room's new key, and puts it in the address bar if that shows the room. The old key stays guarded. */
  replace(room: string, key: string): void {
    const old = this.of(room);
    if (old !== undefined && old !== key) {
      this.#replaced.add(old);
      this.#otherTabs?.postMessage({ room, old, key } satisfies Replacement);
    }
    for (const oldest of [...this.#replaced].slice(0, -maxKeys)) this.#replaced.delete(oldest);
    this.set(room, key);
    if (roomFromPath(location.pathname) === room) history.replaceState(null, "", this.addressOf(room));
  }

  /** Drops the room's key. The device still knows the room as encrypted. */
  forget(room: string): void {
    this.#keys.delete(room);
  }

  /** Whether this device knows the room as encrypted, with or without its key. */
  isEncrypted(room: string): boolean {
    return this.#encrypted.has(room);
  }

  markEncrypted(room: string): void {
    if (room !== defaultRoom) this.#encrypted.add(room);
  }

  /** Records the user's choice to use the room without encryption. */
  markUnencrypted(room: string): void {
    this.forget(room);
    this.#encrypted.delete(room);
  }

  /** Drops the keys and the stored room names, for sign-out. The key in the address bar stays in use. */
  clear(): void {
    const room = roomFromPath(location.pathname);
    for (const other of [...this.#keys.keys()]) if (other !== room) this.#keys.delete(other);
    this.#encrypted.clearStored();
  }

  /** Whether the room has a key that cannot work, because the server never encrypts the default room. */
  isUnusable(room: string): boolean {
    return room === defaultRoom && this.#keys.has(room);
  }

  /** Records that the server got the key in the path or query of a damaged link. */
  markExposed(key: string): void {
    this.#exposed.add(key);
  }

  isExposed(room: string): boolean {
    const key = this.of(room);
    return key !== undefined && this.#exposed.has(key);
  }

  /** Takes the key of a room link. It stays in the address, so that copying the address invites people. */
  readUrl(url: Pick<Location, "pathname" | "hash">): void {
    const [room, key] = [roomFromPath(url.pathname), keyFromUrl(url)];
    if (room === "") return;
    const current = this.of(room);
    // A redirect has dropped the key, or the browser's history has an old one.
    if (current !== undefined && (key === undefined ? url.hash === "" : this.#replaced.has(key)))
      this.replace(room, current);
    else if (key !== undefined) this.set(room, key);
  }

  /** The room's path, with the current query and the room's key. */
  addressOf(room: string): string {
    return pathOfRoom(room) + location.search + linkFragment({ key: this.of(room) });
  }

  /**
   * Has the open tabs follow a changed link, and guard each other's keys, so that none of them sends one that is pasted
   * without its link.
   */
  guardAcrossTabs(): void {
    const channel = (this.#otherTabs = openTabChannel("hubbub.keys"));
    if (!channel) return;
    channel.onmessage = ({ data }: MessageEvent<string[] | Replacement | "ask">) => {
      if (data === "ask") channel.postMessage([...this.#keys.values()].filter(isRoomKey));
      else if (Array.isArray(data)) data.forEach(guardRoomKey);
      else if (this.of(data.room) === data.old) this.replace(data.room, data.key);
    };
    channel.postMessage("ask");
  }
}
