/** What every `Player` does with the user's playback settings. */

/** Playback settings, which outlive a connection. */
export interface Listening {
  deafened: boolean;
  /** Output device id, or empty for the system default. */
  speaker: string;
  /** Whether audio is ducked. */
  lowered?: boolean;
  /** What arrives may be encrypted, and nothing here decrypts it. It would play as noise. */
  undecipherable?: boolean;
}

/** Gain while ducked. */
const LOWERED = 0.35;

/** The events in which a browser lets a page play, and change its output. */
export const GESTURES = ["click", "keydown"];

/** Returns the gain for a slot of that volume. */
export function levelOf({ deafened, lowered, undecipherable }: Listening, volume: number): number {
  return deafened || undecipherable ? 0 : volume * (lowered ? LOWERED : 1);
}

/** Rejects if the device is not permitted or no longer exists. */
export async function routeTo(
  output: { sinkId?: string; setSinkId?: (id: string) => Promise<void> },
  speaker: string,
): Promise<void> {
  if (output.sinkId === speaker) return;
  await output.setSinkId?.(speaker).catch((error: Error) => {
    // WebKit's "A user gesture is required". The name is that of a device which is not permitted.
    if (error.name !== "NotAllowedError" || !error.message.includes("gesture")) throw error;
  });
}
