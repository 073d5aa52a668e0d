/** How many keys are guarded. The least recently registered is dropped first. */
const MAX_KEYS = 100;

/** Shared by all clients of the page, since any of them could send a key that another one uses. */
const known = new Set<string>();

/**
 * Has every client of this page recognize the key in outgoing text, even without its link or in part. `Client.join` and
 * `generateRoomKey` do this for their keys.
 */
export function guardRoomKey(key: string): void {
  if (!/^[\w-]{22}$/u.test(key)) return;
  known.delete(key);
  known.add(key);
  for (const oldest of [...known].slice(0, -MAX_KEYS)) known.delete(oldest);
}

export function knownKeys(): readonly string[] {
  return [...known];
}
