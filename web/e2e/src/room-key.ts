import { randomBytes } from "node:crypto";

/** A key for an end-to-end encrypted room. */
export function newRoomKey(): string {
  return randomBytes(16).toString("base64url");
}
