import { isInviteCode } from "@hubbub/client";
import { tabStorage } from "../storage/tab";
import { isInAppBrowser } from "./in-app-browser";
import { keyFromUrl, linkFragment } from "./room-key";
import { roomFromPath } from "./room-name";

const key = "hubbub.token";
/** An invite code has no claims, so the room of its link is stored beside it. */
const roomKey = "hubbub.token.room";

/** Mail programs link the punctuation after an invite code too. */
function tokenIn({ hash }: Pick<Location, "hash">): string | null {
  const token = new URLSearchParams(hash.slice(1)).get("token");
  const bare = token?.replace(/\p{P}{1,3}$/u, "");
  return bare && isInviteCode(bare) ? bare : token;
}

export function hasTokenInUrl(url: Location): boolean {
  return new URLSearchParams(url.hash.slice(1)).has("token");
}

/**
 * Returns the access token from a `#token=…` link. It is removed from the URL, which users copy and show, and stored
 * for the tab's lifetime. An empty one removes the stored token. On a phone, an invitation stays until `hideInvitation`,
 * because "Open in browser" passes on only the address.
 */
export function takeToken(url: Location = location, storage = tabStorage()): string | undefined {
  const token = tokenIn(url);
  const isInvitation = Boolean(token) && payloadOf(token ?? "").sub === undefined;
  const staysForNow = isInvitation && /Android|iPhone|iPad/u.test(globalThis.navigator?.userAgent ?? "");
  if (token !== null && !staysForNow) removeFromUrl(url);
  try {
    if (token === null) return storage?.getItem(key) ?? undefined;
    if (token) storage?.setItem(key, token);
    else storage?.removeItem(key);
    if (isInviteCode(token)) storage?.setItem(roomKey, roomFromPath(url.pathname));
  } catch {
    // Storage is blocked, so only this page has the token.
  }
  return token === null || token === "" ? undefined : token;
}

/** Call it once the microphone works. Inside another app, the user may still want to change to a browser. */
export function hideInvitation(url: Location = location): void {
  if (hasTokenInUrl(url) && !isInAppBrowser(navigator) && !changesUser(url)) removeFromUrl(url);
}

function removeFromUrl(url: Location): void {
  history.replaceState(null, "", url.pathname + url.search + linkFragment({ key: keyFromUrl(url) }));
}

/** Whether the link has a token, even an empty one, that is not for the user of the stored token. */
export function changesUser(url: Location = location, storage = tabStorage()): boolean {
  const token = tokenIn(url);
  try {
    return token !== null && payloadOf(token).sub !== payloadOf(storage?.getItem(key) ?? "").sub;
  } catch {
    return true;
  }
}

/** The ID of the stored token's user. An invitation has none. */
export function storedUser(storage = tabStorage()): string | undefined {
  try {
    return userOf(storage?.getItem(key) ?? "");
  } catch {
    return undefined;
  }
}

/** The ID of a token's user. An invitation has none. */
export function userOf(token: string): string | undefined {
  const { sub } = payloadOf(token);
  return typeof sub === "string" ? sub : undefined;
}

/** Whether the link has a token that can renew a session of `current`: one for the same user, name and room. */
export function renewsToken(current: string, url: Pick<Location, "hash" | "pathname"> = location): boolean {
  const before = claimsOf(current, () => roomOfCode(tabStorage()));
  const next = claimsOf(tokenIn(url) ?? "", () => roomFromPath(url.pathname));
  if (next.sub === undefined && next.hubbub === undefined) return false;
  return next.sub === before.sub && next.name === before.name && next.hubbub?.room === before.hubbub?.room;
}

/** Removes this tab's stored token. */
export function forgetToken(storage = tabStorage()): void {
  try {
    storage?.removeItem(key);
    storage?.removeItem(roomKey);
  } catch {
    // Storage is blocked, so nothing was stored.
  }
}

/** An access token's unverified claims. The server verifies the token; the app only uses them to skip form fields. */
export interface TokenClaims {
  /** The display name. Invitations have none. */
  readonly name?: string;
  /** The room that the token is restricted to. */
  readonly room?: string;
}

/** Reads a token's claims. An invite code must be the one that `takeToken` has returned. */
export function readToken(token: string, storage = tabStorage()): TokenClaims {
  const { name, hubbub } = claimsOf(token, () => roomOfCode(storage));
  const room = hubbub?.room;
  return {
    ...(typeof name === "string" && name && { name }),
    ...(typeof room === "string" && room && room !== "*" && { room }),
  };
}

interface Payload {
  sub?: unknown;
  name?: unknown;
  hubbub?: { room?: unknown };
}

function roomOfCode(storage: Storage | undefined): string {
  try {
    return storage?.getItem(roomKey) ?? roomFromPath(location.pathname);
  } catch {
    return roomFromPath(location.pathname);
  }
}

/** Like `payloadOf`, but an invite code claims the room of its link. */
function claimsOf(token: string, roomOfLink: () => string): Payload {
  return isInviteCode(token) ? { hubbub: { room: roomOfLink() } } : payloadOf(token);
}

function payloadOf(token: string): Payload {
  try {
    const payload = token.split(".")[1]!.replaceAll("-", "+").replaceAll("_", "/");
    const bytes = Uint8Array.from(atob(payload), (character) => character.charCodeAt(0));
    return (JSON.parse(new TextDecoder().decode(bytes)) as Payload | null) ?? {};
  } catch {
    return {};
  }
}
