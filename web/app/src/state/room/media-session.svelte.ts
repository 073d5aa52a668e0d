import type { Voice } from "./voice.svelte";

/** The video conferencing additions to Media Session (MDN, "MediaSession: setMicrophoneActive()"). */
interface ConferenceSession {
  setActionHandler(action: "togglemicrophone", handler: ((details: { isActivating?: boolean }) => void) | null): void;
  setMicrophoneActive?: (active: boolean) => Promise<void> | undefined;
}

/** Connects the browser's own microphone button to mute. Call it during component initialization. */
export function followMediaSession(currentVoice: () => Pick<Voice, "muted" | "toggleMuted"> | undefined): void {
  const media = navigator.mediaSession as unknown as ConferenceSession | undefined;
  if (!media?.setMicrophoneActive) return;
  $effect(() => {
    const voice = currentVoice();
    if (!voice) return;
    try {
      media.setActionHandler("togglemicrophone", ({ isActivating = voice.muted }) => {
        if (isActivating === voice.muted) void voice.toggleMuted();
      });
    } catch {
      return; // a browser throws for an action that it does not know
    }
    // An inactive state lets WebKit mute the capture itself, which voice whispers and the level meter need while muted.
    const reports = navigator.vendor !== "Apple Computer, Inc.";
    $effect(() => {
      if (reports) void media.setMicrophoneActive?.(!voice.muted)?.catch(() => {});
    });
    return () => media.setActionHandler("togglemicrophone", null);
  });
}
