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
