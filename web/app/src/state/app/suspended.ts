import type { CallMedia, EncryptionMemory, User } from "@hubbub/client";
import type { Entry } from "../../text/timeline";
import type { Recipient } from "../../text/whisper-command";
import { tabStorage } from "../../storage/tab";

interface Suspended {
  /** Unload time in Unix milliseconds. */
  readonly at: number;
  /** The user's name. */
  readonly name: string;
  /** The resume token from the client's `suspend`. */
  readonly resume: string;
}

/** Chat state that the server does not have. */
export interface ChatState {
  /** Private and unsent messages. */
  readonly entries: readonly Entry[];
  readonly draft: string;
  readonly target: Recipient | null;
}

/** A room session that another page can resume, after a reload or in another tab. */
export interface SuspendedSession extends Suspended {
  readonly room: string;
  /** Set if the room is end-to-end encrypted. */
  readonly key?: string | undefined;
  /** `Room.claim`. Absent if saved by an earlier release, or handed to another tab, which the user has asked for. */
  readonly claim?: number | undefined;
  readonly microphone: boolean;
  readonly camera: boolean;
  /** Whether the user is unmuted, or will be after undeafening. */
  readonly talks: boolean;
  readonly deafened: boolean;
  readonly texts: ChatState;
  /** The voice whisper recipients. Absent if saved by an earlier release. */
  readonly whisperTo?: readonly User[];
  /** The address at unload. Absent if saved by an earlier release, or handed to another tab. */
  readonly path?: string;
}

export interface SuspendedCall extends Suspended {
  /** The call's id. */
  readonly call: string;
  /** The peer and initial media. Absent if saved by an earlier release. */
  readonly with?: { readonly person: User; readonly media: CallMedia };
  /** Set in a group call. */
  readonly group?: { readonly room: string; readonly conversation?: string | undefined };
  /** `Room.claim` of a group call, so that the return rings nobody. */
  readonly claim?: number | undefined;
  /** Call start in Unix milliseconds. */
  readonly since: number;
  /** The room to go back to afterwards. */
  readonly back: string;
  /** Whether the user is muted, and would be after undeafening. */
  readonly muted: boolean;
  readonly deafened?: boolean;
  readonly camera: boolean;
  /** Absent if saved by an earlier release. */
  readonly encryption?: EncryptionMemory;
}

/**
 * Hands state to the next page load through `sessionStorage`. The entry exists only between unload and load, so a
 * duplicated tab gets no copy and two tabs cannot resume one session.
 */
export class SuspendedStore<T extends Suspended> {
  readonly #key: string;
  readonly #lifetime: number;

  /** `lifetime` is in milliseconds. */
  constructor(key: string, lifetime: number) {
    this.#key = key;
    this.#lifetime = lifetime;
  }

  save(suspended: T, storage = tabStorage()): void {
    try {
      storage?.setItem(this.#key, JSON.stringify(suspended));
    } catch {
      // Storage is full or blocked, so the next page starts fresh.
    }
  }

  /** Returns the saved state and keeps it. */
  peek(storage = tabStorage()): T | undefined {
    const suspended = this.take(storage);
    if (suspended) this.save(suspended, storage);
    return suspended;
  }

  /** Returns and removes the saved state. */
  take(storage = tabStorage(), now = Date.now()): T | undefined {
    try {
      const suspended = JSON.parse(storage?.getItem(this.#key) ?? "null") as T | null;
      storage?.removeItem(this.#key);
      return suspended && now - suspended.at < this.#lifetime ? suspended : undefined;
    } catch {
      return undefined;
    }
  }
}

/** Short, so that a tab reopened later starts in the lobby. */
const roomLifetime = 30_000;

export const suspendedSession = new SuspendedStore<SuspendedSession>("hubbub.stay", roomLifetime);
/** Outlives any likely grace period. The server decides whether the call resumes. */
export const suspendedCall = new SuspendedStore<SuspendedCall>("hubbub.call", 120_000);

/** Returns and removes the call to resume. A group call would admit its user again at any time, so it expires like a room. */
export function takeCall(storage = tabStorage(), now = Date.now()): SuspendedCall | undefined {
  const call = suspendedCall.take(storage, now);
  return call?.group && now - call.at >= roomLifetime ? undefined : call;
}
