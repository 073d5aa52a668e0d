import { withoutRoomKeys, type User } from "@hubbub/client";
import { RoomKeys } from "./room-keys";
import type { ChatState } from "./suspended";
import { tabStorage } from "../../storage/tab";

const key = "hubbub.tab";
/** How many rooms' private messages are retained. */
const maxRooms = 10;
/** Ends the name under which an encrypted room's chat is kept. No room name has a space. */
export const encryptedSuffix = " encrypted";

/** The user is deafened, and joins the next room so. */
export interface Deafened {
  readonly user: string;
  /** Whether to unmute when they undeafen. */
  readonly talks: boolean;
}

interface Stored {
  readonly guest?: string | undefined;
  readonly user?: string;
  readonly chats?: readonly (readonly [room: string, chat: ChatState])[];
  readonly whisper?: { readonly user: string; readonly to: readonly User[] } | undefined;
  readonly whisperHeld?: boolean;
  readonly talkKeyMuted?: boolean;
  readonly deafened?: Deafened | undefined;
  readonly keys?: readonly (readonly [room: string, key: string])[];
}

/**
 * Per-tab state: the guest token, voice whisper recipients, and private messages and encryption keys by room.
 *
 * It is in `sessionStorage` only while the tab is hidden. A duplicated tab is therefore usually a new guest, while a
 * discarded tab reloads as the same one. Browsers may write that storage to disk, so keys and the messages of encrypted
 * rooms stay in memory, except for the key of `carriedRoom`.
 */
export class TabMemory {
  /** The guest token. */
  guest: string | undefined;
  /** The whisper key or button was down when it was last seen, so the next session starts muted. */
  whisperHeld = false;
  /** See `Voice.talkKeyMuted`. */
  talkKeyMuted = false;
  deafened: Deafened | undefined;
  readonly keys = new RoomKeys();
  /** The room whose key the next page needs and will not find in its address: after a redirect, or during a call. */
  carriedRoom = "";
  #whisper: Stored["whisper"];
  /** The user that `#chats` belongs to. */
  #user = "";
  #chats = new Map<string, ChatState>();

  saveChat(user: string, room: string, chat: ChatState): void {
    if (user !== this.#user) this.#chats.clear();
    this.#user = user;
    this.#chats.delete(room);
    this.#chats.set(room, chat);
    for (const oldest of [...this.#chats.keys()].slice(0, -maxRooms)) this.#chats.delete(oldest);
  }

  chatOf(user: string, room: string): ChatState | undefined {
    return user === this.#user ? this.#chats.get(room) : undefined;
  }

  forgetChats(): void {
    this.#chats.clear();
    this.clearSaved();
  }

  saveWhisperTargets(user: string, to: readonly User[]): void {
    this.#whisper = { user, to: to.map(({ id, name }) => ({ id, name })) };
  }

  /** The recipients that this user chose for voice whispers. Another account has none. */
  whisperTargetsOf(user: string): readonly User[] {
    return this.#whisper?.user === user ? this.#whisper.to : [];
  }

  /** Saves the state for the tab's next page. */
  save(storage = tabStorage()): void {
    const roomKey = this.keys.of(this.carriedRoom);
    const stored: Stored = {
      guest: this.guest,
      user: this.#user,
      chats: [...this.#chats].filter(([room]) => !room.endsWith(encryptedSuffix)),
      whisper: this.#whisper,
      whisperHeld: this.whisperHeld,
      talkKeyMuted: this.talkKeyMuted,
      deafened: this.deafened,
      keys: roomKey === undefined ? [] : [[this.carriedRoom, roomKey]],
    };
    try {
      storage?.setItem(key, JSON.stringify(stored, withoutKeysInText));
    } catch {
      // Storage is full or blocked, so the next page starts fresh.
    }
  }

  /** Loads and removes the state saved by the previous page. */
  load(storage = tabStorage()): void {
    try {
      const {
        guest,
        user = "",
        chats = [],
        whisper,
        whisperHeld = false,
        talkKeyMuted = false,
        deafened,
        keys = [],
      } = (JSON.parse(storage?.getItem(key) ?? "null") ?? {}) as Stored;
      storage?.removeItem(key);
      this.guest = guest;
      this.#user = user;
      this.#chats = new Map(chats);
      this.#whisper = whisper;
      this.whisperHeld = whisperHeld;
      this.talkKeyMuted = talkKeyMuted;
      this.deafened = deafened;
      for (const [room, roomKey] of keys) this.keys.set(room, roomKey);
    } catch {
      // Storage is blocked or corrupt.
    }
  }

  /** Removes the saved state while this page is active. */
  clearSaved(storage = tabStorage()): void {
    try {
      storage?.removeItem(key);
    } catch {
      // Storage is blocked.
    }
  }
}

function withoutKeysInText(field: string, value: unknown): unknown {
  return (field === "draft" || field === "text") && typeof value === "string" ? withoutRoomKeys(value) : value;
}
