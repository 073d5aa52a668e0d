import { hasRoomKey, parseRoomLink, type RoomLink } from "@hubbub/client";
import { keyFromUrl, linkFragment } from "./room-key";
import { defaultRoom, pathOfRoom, roomFromPath, toRoomName } from "./room-name";

/**
 * Rewrites the address of a damaged key link to `/r/NAME#k=KEY`, before anything else reads it. An incomplete key stays
 * incomplete, so that joining is refused. Returns the key if the server has seen it.
 */
export function repairAddress({ pathname, search, hash }: Pick<Location, "pathname" | "search" | "hash">) {
  if (pathname !== "/" && !pathname.startsWith("/r/")) return undefined;
  const link = parseRoomLink(pathname + search + hash);
  if (link?.key === undefined) return undefined;
  const isPathIntact = !/[=&*]|%(?:23|25|26|3D|3F)/iu.test(pathname) && !hasRoomKey(pathname, []);
  const isQueryIntact = !/[?&]k\b/iu.test(search) && !hasRoomKey(search, [link.key]);
  const named = roomFromPath(pathname);
  if (named !== "" && isPathIntact && isQueryIntact && keyFromUrl({ hash }) === link.key) return undefined;
  // The default room explains that it cannot be encrypted.
  const room = (isPathIntact ? named : toRoomName(link.room)) || defaultRoom;
  history.replaceState(null, "", pathOfRoom(room) + (isQueryIntact ? search : "") + linkFragment(link));
  return link.exposed ? link.key : undefined;
}

/** The address of a link on this server. */
export function addressOfLink(link: RoomLink): string {
  return pathOfRoom(toRoomName(link.room)) + linkFragment(link);
}

/** Repairs a damaged link to this server, which a click would otherwise send there with its key. */
export function safeHref(href: string): string {
  const link = parseRoomLink(href);
  return link?.exposed && link.host === location.host ? addressOfLink(link) : href;
}
