import { HubbubError } from "../core/errors.js";
import { CloseCode } from "../core/protocol.js";
import type { Closed } from "./rpc.js";

export function userChanged(): HubbubError {
  return new HubbubError(0, "closed", "the credentials have become another user's");
}

export function notConnected(): HubbubError {
  return new HubbubError(0, "closed", "client is not connected");
}

/** Applications show its message, so the instruction in a restarting server's close frame is replaced. */
export function connectionLost({ code, reason }: Closed): HubbubError {
  const message = code === CloseCode.ReconnectElsewhere ? "the server is restarting" : reason || "connection lost";
  return new HubbubError(0, "disconnected", message, { closeCode: code });
}
