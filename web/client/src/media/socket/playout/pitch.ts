/** Makes audio shorter or longer by whole pitch periods, which leaves its pitch alone. */
import { MS, slice, type Audio } from "./audio.js";

/** Shorter periods are found as their multiples. */
const SHORTEST_PERIOD = 5 * MS;
const LONGEST_PERIOD = 15 * MS;
/** Only every nth sample is compared. Pitch is far below the band that this loses. */
const STRIDE = 4;
/** The normalized correlation above which a cut is not heard. */
const SIMILAR = 0.8;
/** The amplitude below which any cut is fine: -50 dBFS. */
const QUIET = 0.003;

/** Returns the lag, up to `longest`, at which `compare` is highest. */
function bestLag(longest: number, compare: (lag: number) => number): { lag: number; similarity: number } | undefined {
  let best: { lag: number; similarity: number } | undefined;
  for (let lag = SHORTEST_PERIOD; lag <= Math.min(longest, LONGEST_PERIOD); lag++) {
    const similarity = compare(lag);
    if (!best || similarity > best.similarity) best = { lag, similarity };
  }
  return best;
}

function correlation(samples: Float32Array, a: number, b: number, length: number): number {
  let product = 0;
  let energyA = 0;
  let energyB = 0;
  for (let i = 0; i < length; i += STRIDE) {
    const x = samples[a + i]!;
    const y = samples[b + i]!;
    product += x * y;
    energyA += x * x;
    energyB += y * y;
  }
  return product / (Math.sqrt(energyA * energyB) || 1);
}

export function isQuiet({ left, right }: Audio): boolean {
  const isLow = (sample: number) => Math.abs(sample) < QUIET;
  return left.every(isLow) && (right === left || right.every(isLow));
}

/** Removes one period, of at most `most` samples, in place. Unless `force` is set, only where that is not heard. */
export function shorten(audio: Audio, most: number, force: boolean): Audio {
  const { left, right } = audio;
  const period = bestLag(Math.min(most, left.length / 2), (lag) => correlation(left, 0, lag, lag));
  if (!period || !(force || period.similarity >= SIMILAR)) return audio;
  const { lag } = period;
  for (const samples of new Set([left, right])) {
    for (let i = 0; i < lag; i++) samples[lag + i] = samples[i]! + (samples[lag + i]! - samples[i]!) * (i / lag);
  }
  return slice(audio, lag);
}

/** Returns the end of the audio that continues it best when repeated, or undefined if it is too short. */
export function lastPeriod(audio: Audio): Audio | undefined {
  const end = audio.left.length - SHORTEST_PERIOD;
  const period = bestLag(end, (lag) => correlation(audio.left, end, end - lag, SHORTEST_PERIOD));
  return period && slice(audio, audio.left.length - period.lag);
}
