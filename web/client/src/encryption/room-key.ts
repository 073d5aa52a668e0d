import { guardRoomKey } from "../keylink/known-keys.js";
import { decode, encode, randomBytes } from "./crypto/bytes.js";
import { KEY_LENGTH } from "./crypto/primitives.js";

/** Returns a new key for an end-to-end encrypted room: 128 random bits as 22 base64url characters. */
export function generateRoomKey(): string {
  const key = encode(randomBytes(KEY_LENGTH));
  guardRoomKey(key);
  return key;
}

/** Whether the text has the form of a room key. */
export function isRoomKey(text: string): boolean {
  return decode(text).length === KEY_LENGTH;
}

/**
 * Whether this browser can encrypt media end to end. It needs a secure context and `RTCRtpScriptTransform`: Chrome 141,
 * Firefox 117 or Safari 15.4 (MDN browser-compat-data).
 */
export function canEncrypt(): boolean {
  return (
    typeof RTCRtpScriptTransform === "function" &&
    typeof Worker === "function" &&
    globalThis.crypto?.subtle !== undefined
  );
}
