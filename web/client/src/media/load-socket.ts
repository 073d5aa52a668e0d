/** Loads voice over a WebSocket. /hubbub-room.js replaces this file, since it is not split into chunks. */
export function loadSocket(): Promise<typeof import("./socket/socket-peer.js")> {
  return import("./socket/socket-peer.js");
}
