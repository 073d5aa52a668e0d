import { output } from "./output-context";

const intervalSeconds = { incoming: 3, outgoing: 4 };

/** A synthesized ringtone: two rising notes for incoming calls, one low note as the ringback tone. */
export class Ringtone {
  /** The notes of the latest ring. */
  #notes: OscillatorNode[] = [];
  #timer: ReturnType<typeof setInterval> | undefined;

  start(kind: "incoming" | "outgoing"): void {
    this.stop();
    this.#timer = setInterval(() => this.#ring(kind), intervalSeconds[kind] * 1000);
    this.#ring(kind);
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    for (const note of this.#notes.splice(0)) note.stop();
  }

  #ring(kind: "incoming" | "outgoing"): void {
    // Autoplay policy blocks audio before the first gesture and logs a warning.
    if (!navigator.userActivation?.hasBeenActive) return;
    const timer = this.#timer;
    void output.play((context) => {
      if (timer !== this.#timer) return undefined;
      const at = context.currentTime + 0.03;
      this.#notes =
        kind === "outgoing"
          ? [swell(context, 440, at, 1, 0.03)]
          : [587.33, 880, 587.33, 880].map((frequency, i) => swell(context, frequency, at + i * 0.32, 0.7, 0.07));
      return this.#notes.at(-1);
    });
  }
}

function swell(context: AudioContext, frequency: number, at: number, length: number, loudness: number): OscillatorNode {
  const tone = new OscillatorNode(context, { frequency });
  const gain = new GainNode(context, { gain: 0 });
  gain.gain.setValueAtTime(0, at);
  gain.gain.linearRampToValueAtTime(loudness, at + 0.06);
  gain.gain.exponentialRampToValueAtTime(0.0001, at + length);
  tone.connect(gain).connect(context.destination);
  tone.start(at);
  tone.stop(at + length + 0.05);
  return tone;
}
