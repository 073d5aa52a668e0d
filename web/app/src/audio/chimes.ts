import { output } from "./output-context";

/** Synthesized notification chimes, played separately from the room's audio. */
export class Chimes {
  #last = -Infinity;
  #closed = false;

  joined(): void {
    this.#play([523.25, 783.99]);
  }

  left(): void {
    this.#play([659.25, 440]);
  }

  whisper(): void {
    this.#play([880, 987.77]);
  }

  /** Recording started. Three notes, to be distinct from the join chime. */
  recording(): void {
    this.#last = -Infinity;
    this.#play([440, 440, 880]);
  }

  close(): void {
    this.#closed = true;
  }

  #play(notes: number[]): void {
    // Autoplay policy blocks audio before the first gesture and logs a warning.
    if (!navigator.userActivation?.hasBeenActive) return;
    const now = performance.now();
    // Coalesce bursts into one chime.
    if (now - this.#last < 700) return;
    this.#last = now;
    void output.play((context) => {
      if (this.#closed) return undefined;
      return notes.map((frequency, i) => note(context, frequency, context.currentTime + 0.02 + i * 0.11)).at(-1);
    });
  }
}

/** Schedules one note at context time `at`. */
export function note(
  context: AudioContext,
  frequency: number,
  at: number,
  { to = context.destination as AudioNode, loudness = 0.05 } = {},
): OscillatorNode {
  const tone = context.createOscillator();
  const gain = context.createGain();
  tone.type = "sine";
  tone.frequency.value = frequency;
  gain.gain.setValueAtTime(0, at);
  gain.gain.linearRampToValueAtTime(loudness, at + 0.02);
  gain.gain.exponentialRampToValueAtTime(0.0001, at + 0.45);
  tone.connect(gain).connect(to);
  tone.start(at);
  tone.stop(at + 0.5);
  return tone;
}
