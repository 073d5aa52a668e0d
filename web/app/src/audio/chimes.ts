import { output, type Outlet } from "./output";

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
    this.#play([440, 440, 880], "recording");
  }

  close(): void {
    this.#closed = true;
  }

  #play(notes: number[], kind = "chime"): void {
    const now = performance.now();
    // Coalesce bursts into one chime.
    if (now - this.#last < 700) return;
    this.#last = now;
    void output.alert(kind, (outlet) => {
      if (this.#closed) return undefined;
      return notes.map((frequency, i) => note(outlet, frequency, 0.02 + i * 0.11)).at(-1);
    });
  }
}

/** Schedules one note, `delay` seconds from now. It swells for `attack` seconds, and has faded after `length`. */
export function note(
  { context, node }: Outlet,
  frequency: number,
  delay: number,
  { loudness = 0.05, attack = 0.02, length = 0.45 } = {},
): OscillatorNode {
  const at = context.currentTime + delay;
  const tone = new OscillatorNode(context, { frequency });
  const gain = new GainNode(context, { gain: 0 });
  gain.gain.setValueAtTime(0, at);
  gain.gain.linearRampToValueAtTime(loudness, at + attack);
  gain.gain.exponentialRampToValueAtTime(0.0001, at + length);
  tone.connect(gain).connect(node);
  tone.start(at);
  tone.stop(at + length + 0.05);
  return tone;
}
