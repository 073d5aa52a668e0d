// Compares a recording of what was said with one of what was heard. Times are in milliseconds.

const LONGEST_DELAY = 1_000;
/** A jitter buffer stretches speech, so the delay is measured for each part of this length. */
const PART = 500;
/** The silence that precedes an utterance. */
const PAUSE = 450;
const FIRST_SYLLABLE = 120;
/** Shares of the peak level: a part with less on average has no speech, and an utterance begins at the second. */
const [SPEECH, ONSET] = [0.05, 0.1];

export interface Comparison {
  /** One for each part with speech. */
  delays: number[];
  /** For each utterance, the level of its first syllable relative to the whole, as heard over as said. */
  firstSyllables: number[];
}

export function compareSpeech(said: Float32Array, heard: Float32Array, rate: number): Comparison {
  const [mouth, ear] = [envelope(said, rate), envelope(heard, rate)];
  const peak = mouth.reduce((most, level) => Math.max(most, level), 0);
  const gain = sum(ear, 0, ear.length) / sum(mouth, 0, mouth.length);
  const result: Comparison = { delays: [], firstSyllables: [] };
  const last = mouth.length - FIRST_SYLLABLE - PART - LONGEST_DELAY;
  for (let at = 0; at < last; at += PART)
    if (sum(mouth, at, PART) > SPEECH * peak * PART) result.delays.push(delayAt(mouth, ear, at));
  for (let at = 0, quiet = PAUSE; at < last; at++, quiet++) {
    if (mouth[at]! < ONSET * peak) continue;
    if (quiet >= PAUSE) {
      const arrived = sum(ear, at + delayAt(mouth, ear, at + FIRST_SYLLABLE), FIRST_SYLLABLE);
      result.firstSyllables.push(arrived / gain / sum(mouth, at, FIRST_SYLLABLE));
    }
    quiet = 0;
  }
  return result;
}

/** The level of each millisecond, averaged over ten. It survives a codec, which the waveform does not. */
function envelope(samples: Float32Array, rate: number): Float32Array {
  const [step, magnitudes] = [rate / 1_000, samples.map(Math.abs)];
  return Float32Array.from({ length: samples.length / step - 10 }, (_, i) => sum(magnitudes, i * step, 10 * step));
}

/** The delay at which a part's envelope correlates best. */
function delayAt(mouth: Float32Array, ear: Float32Array, at: number): number {
  const mean = sum(mouth, at, PART) / PART;
  let best = { delay: 0, correlation: -Infinity };
  for (let delay = 0; delay < LONGEST_DELAY; delay++) {
    const heardMean = sum(ear, at + delay, PART) / PART;
    let [product, squares] = [0, 1e-12];
    for (let i = at; i < at + PART; i++) {
      const heard = ear[i + delay]! - heardMean;
      product += (mouth[i]! - mean) * heard;
      squares += heard * heard;
    }
    const correlation = product / Math.sqrt(squares);
    if (correlation > best.correlation) best = { delay, correlation };
  }
  return best.delay;
}

function sum(values: Float32Array, from: number, length: number): number {
  return values.subarray(from, from + length).reduce((total, value) => total + value, 0);
}
