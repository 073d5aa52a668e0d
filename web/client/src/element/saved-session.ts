import type { EncryptionMemory } from "../encryption/options.js";

const LIFETIME = 30_000;

/** State that survives a page reload. */
export interface SavedSession {
  /** Unload time, in Unix milliseconds. */
  readonly at: number;
  /** As in `ClientOptions.resume`. */
  readonly resume: string;
  readonly claim?: number | undefined;
  readonly name: string;
  /** The room that a host had moved the user to. */
  readonly movedTo?: string | undefined;
  readonly muted: boolean;
  /** `Credentials.subject`: only the same user resumes. */
  readonly subject: string;
  /** Whether the user had been notified of a recording. */
  readonly recorded: boolean;
  /** The room is end-to-end encrypted. Its key is not saved. */
  readonly encrypted?: boolean;
  /** Set in a call. */
  readonly encryptionMemory?: EncryptionMemory | undefined;
  readonly captions?: boolean;
}

/** Identifies a room among those of all servers. */
export function roomIdOf(server: string | undefined, room: string): string {
  return `${server ?? ""}/${room}`;
}

const keyOf = (roomId: string) => `hubbub-room ${roomId}`;

/** Saves the state for the tab's next page. `roomId` identifies the room. */
export function saveSession(roomId: string, saved: SavedSession): void {
  try {
    sessionStorage.setItem(keyOf(roomId), JSON.stringify(saved));
  } catch {
    // Storage is full or blocked, so the user has to rejoin.
  }
}

/** Returns and removes the previous page's state, if `wanted` accepts it. */
export function takeSavedSession(roomId: string, wanted: (saved: SavedSession) => boolean): SavedSession | undefined {
  try {
    const saved = JSON.parse(sessionStorage.getItem(keyOf(roomId)) ?? "null") as SavedSession | null;
    const valid = saved && typeof saved.subject === "string" && Date.now() - saved.at < LIFETIME;
    if (valid && !wanted(saved)) return undefined;
    sessionStorage.removeItem(keyOf(roomId));
    return valid ? saved : undefined;
  } catch {
    return undefined;
  }
}
