/** Maximum clip length. Must match `service/voice/soundboard`. */
export const maxClipSeconds = 6;
/** Sample rate of custom clips. Little above 16 kHz is audible. */
const rate = 32_000;

// Source file limits. Decoded audio takes many times the file's size in memory.
const maxSourceBytes = 20 << 20;
const maxSourceSeconds = 600;

/** Why a file cannot be used as a clip. */
export type SoundProblem = "large" | "unreadable" | "silent";

/** Decodes and resamples an audio file. Rejects if the format is unsupported. */
export async function decode(file: Blob, sampleRate = 48_000): Promise<AudioBuffer> {
  return new OfflineAudioContext(1, 1, sampleRate).decodeAudioData(await file.arrayBuffer());
}

/** Decodes a user's file to mono samples, or returns why it is unusable. */
export async function open(file: Blob): Promise<Float32Array | SoundProblem> {
  if (file.size > maxSourceBytes || (await durationOf(file)) > maxSourceSeconds) return "large";
  const sound = await decode(file, rate).catch(() => undefined);
  if (!sound) return "unreadable";
  const samples = mix(Array.from({ length: sound.numberOfChannels }, (_, i) => sound.getChannelData(i)));
  return isSilent(samples) ? "silent" : samples;
}

/** The duration in the file's metadata, in seconds; 0 if absent. */
function durationOf(file: Blob): Promise<number> {
  const element = new Audio();
  const url = URL.createObjectURL(file);
  return new Promise<number>((resolve) => {
    element.preload = "metadata";
    element.onloadedmetadata = () => resolve(Number.isFinite(element.duration) ? element.duration : 0);
    element.onerror = () => resolve(0);
    element.src = url;
  }).finally(() => URL.revokeObjectURL(url));
}

/** Silence threshold: -46 dBFS. */
const audible = 0.005;

export function isSilent(samples: Float32Array): boolean {
  return !samples.some((sample) => Math.abs(sample) >= audible);
}

function mix(channels: Float32Array[]): Float32Array {
  const [first = new Float32Array()] = channels;
  return first.map((_, i) => channels.reduce((sum, channel) => sum + channel[i]!, 0) / channels.length);
}

/** The length of the leading silence in seconds. */
export function leadingSilence(samples: Float32Array): number {
  return Math.max(0, samples.findIndex((sample) => Math.abs(sample) >= audible) / rate - 0.01);
}

export function secondsOf(samples: Float32Array): number {
  return samples.length / rate;
}

/** Cuts up to `seconds` starting at `from`, fading out if truncated and trimming trailing silence. */
export function cut(
  samples: Float32Array,
  from: number,
  seconds = maxClipSeconds,
): { readonly samples: Float32Array; readonly rate: number } {
  const begin = Math.round(from * rate);
  const part = samples.slice(begin, begin + Math.round(seconds * rate));
  if (begin + part.length < samples.length) {
    const fade = Math.min(part.length, rate / 5);
    for (let i = 1; i <= fade; i++) part[part.length - i]! *= i / fade;
  }
  const last = part.findLastIndex((sample) => Math.abs(sample) >= audible);
  return { samples: part.subarray(0, Math.min(part.length, last + 1 + rate / 20)), rate };
}

/** The peaks of 120 equal parts, relative to the highest, for drawing a waveform. */
export function peaksOf(samples: Float32Array): number[] {
  const size = Math.ceil(samples.length / 120);
  const peaks = Array.from({ length: 120 }, (_, i) =>
    samples.subarray(i * size, (i + 1) * size).reduce((peak, sample) => Math.max(peak, Math.abs(sample)), 0),
  );
  const highest = Math.max(audible, ...peaks);
  return peaks.map((peak) => peak / highest);
}

/** Target RMS of a clip's loudest part, about that of speech. */
const targetRms = 0.1;

/** The gain that normalizes a clip's loudness, measured over its loudest 400 ms like EBU R 128 momentary loudness. */
export function normalizationGain(samples: Float32Array, sampleRate: number): number {
  const step = Math.round(sampleRate / 10);
  const energies: number[] = [];
  let peak = 0;
  for (let at = 0; at < samples.length; at += step) {
    let energy = 0;
    for (const sample of samples.subarray(at, at + step)) {
      energy += sample * sample;
      peak = Math.max(peak, Math.abs(sample));
    }
    energies.push(energy);
  }
  const parts = Math.min(4, energies.length);
  let loudest = 0;
  for (let i = 0; i + parts <= energies.length; i++) {
    loudest = Math.max(
      loudest,
      energies.slice(i, i + parts).reduce((sum, energy) => sum + energy, 0),
    );
  }
  if (peak === 0) return 0;
  return Math.min(targetRms / Math.sqrt(loudest / Math.min(samples.length, parts * step)), 0.95 / peak);
}
