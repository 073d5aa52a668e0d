/** A short synthesized sound. */
export interface Melody {
  /** In Hz. */
  readonly notes: readonly number[];
  /** Seconds between two notes. */
  readonly step: number;
  readonly gain: number;
}

/** Schedules a melody on the context's output. Returns its last note. */
export function playMelody(context: AudioContext, { notes, step, gain }: Melody): OscillatorNode | undefined {
  const tones = notes.map((frequency, i) => {
    const at = context.currentTime + 0.05 + i * step;
    const end = at + 5 * step;
    const tone = new OscillatorNode(context, { frequency });
    const envelope = new GainNode(context, { gain: 0 });
    envelope.gain.setValueAtTime(0, at);
    envelope.gain.linearRampToValueAtTime(gain, at + 0.008);
    envelope.gain.exponentialRampToValueAtTime(0.0001, end);
    tone.connect(envelope).connect(context.destination);
    tone.start(at);
    tone.stop(end);
    return tone;
  });
  return tones.at(-1);
}
