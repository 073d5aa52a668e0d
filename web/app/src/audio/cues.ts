import { note } from "./chimes";
import { output } from "./output";

/** Falling notes mean that the user is no longer heard, and rising ones that they are. Steps are in seconds. */
const cues = {
  mute: { notes: [493.88, 369.99], step: 0.07, loudness: 0.08 },
  unmute: { notes: [369.99, 493.88], step: 0.07, loudness: 0.08 },
  deafen: { notes: [493.88, 369.99, 246.94], step: 0.07, loudness: 0.08 },
  undeafen: { notes: [246.94, 369.99, 493.88], step: 0.07, loudness: 0.08 },
  push: { notes: [739.99], step: 0.03, loudness: 0.05 },
  release: { notes: [554.37], step: 0.03, loudness: 0.05 },
  refused: { notes: [293.66, 220, 220], step: 0.09, loudness: 0.12 },
  disconnected: { notes: [698.46, 587.33, 466.16, 349.23], step: 0.13, loudness: 0.12 },
  reconnected: { notes: [349.23, 466.16, 587.33, 698.46], step: 0.09, loudness: 0.1 },
  microphoneLost: { notes: [622.25, 415.3, 622.25, 415.3], step: 0.13, loudness: 0.12 },
  microphoneChanged: { notes: [415.3, 622.25, 830.61], step: 0.09, loudness: 0.1 },
};

export type Cue = keyof typeof cues;

/** Plays the sound for a change of the user's own state. */
export function playCue(cue: Cue): void {
  const { notes, step, loudness } = cues[cue];
  const envelope = { loudness, attack: 0.008, length: 5 * step };
  void output.alert("cue", (outlet) => notes.map((pitch, i) => note(outlet, pitch, 0.02 + i * step, envelope)).at(-1));
}
