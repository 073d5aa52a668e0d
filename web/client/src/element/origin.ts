import { SUBPROTOCOL } from "../core/protocol.js";
import { dial } from "../connection/socket.js";
import { httpOrigin, signalUrl } from "../connection/url.js";

/** Milliseconds. */
const TIMEOUT = 10_000;

/**
 * Whether the server accepts this page's origin, by a WebSocket handshake that starts no session.
 * Ask before polling over HTTP: there a missing `--origin` shows up as a misleading CORS error.
 */
export async function acceptsThisPage(server: string | undefined): Promise<boolean> {
  const url = signalUrl(server);
  if (httpOrigin(url) === location.origin) return true;
  const socket = dial(url, SUBPROTOCOL);
  return new Promise((resolve) => {
    socket.onclose = () => resolve(false);
    socket.onopen = () => {
      resolve(true);
      socket.close(1000);
    };
  });
}

/**
 * Call it after a failed WebSocket handshake, whose cause browsers hide. If the server still serves
 * the script, which every origin may load, it has refused this page: that is logged with the remedy.
 */
export async function refusesThisPage(server: string | undefined): Promise<boolean> {
  const origin = httpOrigin(signalUrl(server));
  const response = await fetch(`${origin}/hubbub-room.js`, {
    method: "HEAD",
    signal: AbortSignal.timeout(TIMEOUT),
  }).catch(() => undefined);
  if (!response?.ok) return false;
  console.warn(`${origin} refuses this page. Start the server with --origin=${location.origin}`);
  return true;
}
