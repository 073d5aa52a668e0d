import { playMelody, type Melody } from "../media/melody.js";
import type { Room } from "../room.js";

/** The app's chime for a recording. */
const CHIME: Melody = { notes: [440, 440, 880], step: 0.11, gain: 0.08 };

/**
 * For `SeatRequest.seated`. Plays a chime when a recording, broadcast or transcription begins while the page is hidden,
 * where no notice is seen.
 */
export function chimeOnCapture(_seat: unknown, room: Room): void {
  let known = capturesOf(room);
  const changed = () => {
    const captures = capturesOf(room);
    const hasBegun = captures.some((capture) => !known.includes(capture));
    known = captures;
    if (hasBegun && document.visibilityState === "hidden") chime();
  };
  room.on("recording", changed);
  room.on("broadcast", changed);
  room.on("participants", changed); // the room's transcription has no event of its own
}

function capturesOf({ recording, broadcast, captions }: Room): string[] {
  const captures: string[] = [];
  if (recording) captures.push(`recording ${recording.id}`);
  if (broadcast) captures.push("broadcast");
  if (captions.status?.transcribing) captures.push("transcription");
  return captures;
}

function chime(): void {
  const context = new AudioContext();
  playMelody(context, CHIME)?.addEventListener("ended", () => void context.close());
}
