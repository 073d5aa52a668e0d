import { HubbubError } from "../core/errors.js";
import { guardRoomKey } from "../keylink/known-keys.js";
import { parseRoomLink } from "../keylink/room-link.js";
import { isRoomKey } from "./room-key.js";

/**
 * Returns the room and key that the arguments of a join stand for, and guards the key. A link with a key, given as the
 * name, yields both or throws `key_link`: it never leads into an unencrypted room.
 */
export function resolveJoin(name: string, given: string | undefined): { room: string; key: string | undefined } {
  const link = parseRoomLink(name);
  const { room, key } = link?.key === undefined ? { room: name, key: given } : link;
  if (link?.key !== undefined && (room === "" || !isRoomKey(link.key) || (given ?? key) !== key))
    throw new HubbubError(0, "key_link", "the room link is damaged, or its key differs from the key option", {
      encryption: "wrong_key",
    });
  if (key !== undefined) guardRoomKey(key);
  return { room, key };
}
