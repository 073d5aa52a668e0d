import url from "../src/media/socket/socket-peer.ts?worker&url";

/**
 * Replaces `load-socket` in /hubbub-room.js, which must work as a single file and so shares no chunks. `?worker&url`
 * builds a bundle that stands alone. Its name has a hash, so a page never loads that of another release.
 */
export function loadSocket(): Promise<typeof import("../src/media/socket/socket-peer.js")> {
  return import(/* @vite-ignore */ url);
}
