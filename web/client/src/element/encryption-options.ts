import { HubbubError } from "../core/errors.js";
import type { EncryptionOptions } from "../encryption/options.js";
import { CALL_PREFIX } from "../encryption/room-encryption.js";
import { isRoomKey } from "../encryption/room-key.js";
import type { SavedSession } from "./saved-session.js";

/** Returns how the element joins a room. Throws if the key is damaged. */
export function encryptionOptions(room: string, key: string | undefined, saved?: SavedSession): EncryptionOptions {
  if (key !== undefined && !isRoomKey(key))
    throw new HubbubError(400, "invalid", "room-key must be 22 base64url characters", { encryption: "wrong_key" });
  if (key !== undefined) return { key };
  const encryptionMemory = saved?.encryptionMemory;
  return room.startsWith(CALL_PREFIX) ? { encryption: "ask", ...(encryptionMemory && { encryptionMemory }) } : {};
}

/** The last room that an element has joined with a key. A page may lose the key by accident, such as on a re-render. */
export class EncryptedRoomMemory {
  #roomId: string | undefined;

  /** Throws if joining would enter that room without encryption. */
  check(roomId: string, key: string | undefined): void {
    if (key !== undefined) this.#roomId = roomId;
    else if (roomId === this.#roomId)
      throw new HubbubError(403, "forbidden", "this room was encrypted: set room-key", { encryption: "key_required" });
  }
}
