import type { VoiceWhispers } from "./voice-whispers.svelte";
import type { Page } from "../app/page.svelte";

export const whisperKey = "F9";

/**
 * Whether other keys may have been released unnoticed: on macOS, browsers send no keyup for a key
 * that is released while Command is down (Chromium bug 108404, Mozilla bug 1299553).
 */
export function hidesKeyup({ key }: Pick<KeyboardEvent, "key">): boolean {
  return key === "Meta" && /^(Mac|iP)/.test(navigator.platform);
}

/**
 * Follows the whisper key for the life of the page, so that it whispers or silences the room's
 * microphone whatever has the focus, whichever modifiers are down, and between two sessions.
 */
export function followWhisperKey({ memory, preferences }: Page, current: () => VoiceWhispers | undefined): void {
  const holder = {};
  // With an input method active, `key` is "Process".
  const isKey = (event: KeyboardEvent) => event.key === whisperKey || event.code === whisperKey;

  window.addEventListener(
    "keydown",
    (event) => {
      if (!isKey(event)) return;
      const asides = current();
      // Earlier releases allowed it as the push-to-talk key, which it stays while there is no whisper.
      if (preferences.talkKey.code === whisperKey && !asides?.inUse) return;
      if (!asides) return void (memory.whisperHeld = true);
      event.preventDefault();
      event.stopImmediatePropagation();
      // A repeat without a press was meant for whatever was on the screen when the key went down.
      if (event.repeat) asides.suppress(holder);
      else asides.press(holder, asides.keyReply);
    },
    { capture: true },
  );

  window.addEventListener(
    "keyup",
    (event) => {
      const asides = current();
      if (hidesKeyup(event)) asides?.interrupt(holder);
      if (!isKey(event)) return;
      if (asides) asides.release(holder);
      else memory.whisperHeld = false;
    },
    { capture: true },
  );

  // The page never learns of a key that is released in another window.
  window.addEventListener("blur", () => current()?.interrupt());
}
