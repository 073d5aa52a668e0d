import { hasRoomKey, secretIn } from "@hubbub/client";
import { parseWhisper } from "./whisper-command";

/** A key that is half typed or half deleted is no longer recognized as one, but still gives most of it away. */
const keyParameter = /(?:[#&]|%23|%26)k(?:=|%3D)/iu;

export function mayHoldSecret(text: string): boolean {
  return keyParameter.test(text) || hasRoomKey(text) || secretIn(text) !== undefined;
}

export const isWhisperCommand = (text: string): boolean => parseWhisper(text, []).kind !== "none";
