import { SUBPROTOCOL } from "../core/protocol.js";
import { signalUrl } from "./url.js";

/**
 * Opens a signaling socket for `ClientOptions.socket`, which saves a later `connect` two or three round trips. The
 * server learns nothing about the user from it, and closes it after 15 s without a `connect`.
 */
export function openSocket(url?: string): WebSocket {
  return new WebSocket(signalUrl(url), SUBPROTOCOL);
}
