import { SUBPROTOCOL } from "../core/protocol.js";
import { signalUrl } from "./url.js";

/** Milliseconds. */
const HANDSHAKE_TIMEOUT = 10_000;

/**
 * Opens a WebSocket, and closes it if its handshake stalls. A browser connects only one to a server at a time
 * (RFC 6455, section 4.1), so one that began in an outage would hold up every reconnect until TCP gives up.
 */
export function dial(url: string, protocol: string): WebSocket {
  const { CONNECTING } = WebSocket;
  const socket = new WebSocket(url, protocol);
  setTimeout(() => {
    if (socket.readyState === CONNECTING) socket.close();
  }, HANDSHAKE_TIMEOUT);
  return socket;
}

/**
 * Opens a signaling socket for `ClientOptions.socket`, which saves a later `connect` two or three round trips. The
 * server learns nothing about the user from it, and closes it after 15 s without a `connect`.
 */
export function openSocket(url?: string): WebSocket {
  return dial(signalUrl(url), SUBPROTOCOL);
}
