import { isText, list } from "../../storage/fields";
import { parseJSON, readLocal, writeLocal } from "../../storage/local";

/** Hashes of the room keys that this device has seen replaced. It refuses them whatever the server says. */
const storageKey = "hubbub.replaced-keys";
const maxHashes = 200;

const read = () => list(isText, maxHashes).parse(parseJSON(readLocal(storageKey))) ?? [];

async function hashOf(key: string): Promise<string> {
  const hash = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(`${storageKey} ${key}`));
  return btoa(String.fromCharCode(...new Uint8Array(hash, 0, 15)));
}

export async function rememberReplaced(key: string): Promise<void> {
  const hash = await hashOf(key);
  writeLocal(storageKey, JSON.stringify([...read().filter((other) => other !== hash), hash].slice(-maxHashes)));
}

export async function wasReplaced(key: string): Promise<boolean> {
  const hashes = read();
  return hashes.length > 0 && hashes.includes(await hashOf(key));
}
