/** Stores what each recent call remembers in `localStorage`, where a reloaded page and other tabs find it. */
import type { EncryptionMemory } from "./options.js";

const KEY = "hubbub.call-encryption";
const MAX_CALLS = 20;

export const NO_MEMORY: EncryptionMemory = { offered: false, encrypted: false, consented: false };

/** Combines the stored memory with the one that the program kept. Where they differ, the stricter one wins. */
export function recallCall(room: string, given: EncryptionMemory | undefined): EncryptionMemory {
  const known = [read().get(room), given].flatMap((memory) => memory ?? []);
  return {
    offered: known.some(({ offered }) => offered),
    encrypted: known.some(({ encrypted }) => encrypted),
    consented: known.length > 0 && known.every(({ consented }) => consented),
  };
}

export function storeCall(room: string, memory: EncryptionMemory): void {
  const calls = read();
  calls.delete(room);
  try {
    localStorage.setItem(KEY, JSON.stringify([...calls, [room, memory]].slice(-MAX_CALLS)));
  } catch {
    // Storage is full or blocked. `JoinOptions.encryptionMemory` and the peer's flags remain.
  }
}

function read(): Map<string, EncryptionMemory> {
  try {
    return new Map(JSON.parse(localStorage.getItem(KEY) ?? "[]") as [string, EncryptionMemory][]);
  } catch {
    return new Map();
  }
}
