import { decode } from "./decode.js";
import { find, KEY_CHARACTERS, looksRandom, wholeKeyAt } from "./find.js";

/** What a link to a room says, after any repair. */
export interface RoomLink {
  /** The server's host and port, if the link has them. */
  readonly host: string | undefined;
  /** Empty if the link lost it. */
  readonly room: string;
  /** Set for any link to an encrypted room. If `isRoomKey` rejects it, the link is damaged beyond repair. */
  readonly key: string | undefined;
  /** The access token. */
  readonly token: string | undefined;
  /** The key is not behind a "#", so opening the link sends it to a server. */
  readonly exposed: boolean;
}

/** Reads a room link that may have been re-encoded, wrapped or cut. Undefined if the text has neither room nor key. */
export function parseRoomLink(text: string): RoomLink | undefined {
  const link = parse(text, true);
  if (link?.key?.length === KEY_CHARACTERS) return link;
  const narrowed = parse(text, false);
  return narrowed?.key === undefined ? (link ?? narrowed) : narrowed;
}

/** A room link's fragment holds a key or an access token, so anything else that is random is what remains of a key. */
function remainsIn(fragment: string): string | undefined {
  if (fragment.includes("token=")) return undefined;
  return fragment
    .match(/[\w-]{8,}/gu)
    ?.find(looksRandom)
    ?.slice(0, KEY_CHARACTERS - 1);
}

function parse(original: string, keepWide: boolean): RoomLink | undefined {
  const decoded = decode(original, keepWide);
  const { text, gaps, ends } = decoded;
  const [found] = find(decoded, []);
  const paths = [...text.slice(0, found?.start).matchAll(/\/r\/(?=[\p{L}\p{N}._:-])/giu)];
  const path = paths.at(-1)?.index;
  if (path === undefined && !found) return undefined;

  const from = path === undefined ? 0 : path + 3;
  let room = /^[\p{L}\p{N}\p{M}._:-]*/u.exec(text.slice(from, found?.start))![0];
  const gap = Math.min(...[...gaps].filter((at) => at > from));
  // White space ends the name, unless the link was wrapped there and goes on with its key.
  if (path !== undefined && !found) room = room.slice(0, gap - from);
  // Without a path, only "NAME#k=KEY" names a room.
  if (path === undefined && (gap <= room.length || !/^[#?&]k=/iu.test(text.slice(room.length)))) room = "";
  const after = from + room.length;

  let [key, keyAt] = [found?.key, found?.start ?? after];
  if (key === undefined && !gaps.has(after)) {
    const rest = text.slice(after);
    const marker = /^\/?[#?&]+(?:k(?:ey)?[=:]?)?/iu.exec(rest)?.[0] ?? "";
    key = marker === "" ? undefined : (wholeKeyAt(decoded, after + marker.length) ?? wholeKeyAt(decoded, after + 1));
    // All that is left of the key may be its name.
    key ??= /[#?&]k(?:=|$)([\w-]*)/iu.exec(rest)?.[1];
    key ??= remainsIn(/^\/?(?:\?[^#]*)?#([^.]*)\.?$/u.exec(rest)?.[1] ?? "");
    keyAt = after + Math.max(0, rest.search(/[#?&]k/iu));
  }
  const origin = path === undefined ? "" : text.slice(0, path);
  return {
    host: /https?:\/\/([^/?#]+)$/iu.exec(origin)?.[1]?.toLowerCase(),
    room,
    key,
    token: /[#&]token=([\w.-]+)/u.exec(text.slice(after))?.[1],
    exposed: Boolean(key) && !original.slice(0, ends[keyAt]).includes("#"),
  };
}
