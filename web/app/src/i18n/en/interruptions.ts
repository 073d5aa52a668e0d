/** What interrupts a room: connection trouble, and the idle timeout. */
export const banner = {
  reconnecting: "Connection lost. Reconnecting…",
  retryIn: (s: number) => `Connection lost. Retrying in ${s} s.`,
  back: "Reconnected.",
  media: "Voice disconnected. Reconnecting… Chat still works.",
  mediaBlocked:
    "Can’t connect to voice. Your network or the server may be blocking it. Chat still works, and we’ll keep trying.",
  mediaUnsupported: "This browser doesn’t support voice. You can still chat.",
  playback: "Your browser blocked audio playback.",
  resume: "Enable audio",
  microphone: "Your microphone is paused by your browser or device.",
  camera: "Your camera is paused by your browser or device.",
  reopen: "Turn back on",
  absence: "Your microphone and video were turned off while you were away.",
  absenceShort: "Muted while away",
  gotIt: "Got it",
};

export const idle = {
  title: "Still there?",
  /** `room` is empty when they leave the voice chat. */
  text: (room: string) =>
    room ? `You’ll be moved to ${room} in one minute.` : "You’ll be disconnected from voice in one minute.",
  stay: "I’m here",
};
