import { tabStorage } from "../storage/tab";
import { hasTokenInUrl, readToken, takeToken } from "./access-token";
import { isSameRoom, roomFromPath } from "./room-name";

/**
 * Like `takeToken`, but ignores a stored invitation to a room other than the URL's, which would keep the user out of
 * open rooms. `resumed` is the room of the session before a reload: a host may have moved the guest there.
 */
export function takeTokenForRoom(
  resumed?: string,
  url: Location = location,
  storage = tabStorage(),
): string | undefined {
  const fresh = hasTokenInUrl(url);
  const token = takeToken(url, storage);
  const { name, room } = readToken(token ?? "", storage);
  if (fresh || name !== undefined || room === undefined) return token;
  const wanted = roomFromPath(url.pathname);
  return wanted === "" || wanted === resumed || isSameRoom(wanted, room) ? token : undefined;
}
