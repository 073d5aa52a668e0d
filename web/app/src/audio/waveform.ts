const maxLevels = 100;

/** Resamples levels to `count` values, taking each bucket's peak. */
export function resample(levels: ArrayLike<number>, count: number): number[] {
  return Array.from({ length: count }, (_, i) => {
    const from = Math.floor((i * levels.length) / count);
    const to = Math.max(from + 1, Math.floor(((i + 1) * levels.length) / count));
    let peak = 0;
    for (let at = from; at < to && at < levels.length; at++) peak = Math.max(peak, levels[at]!);
    return peak;
  });
}

/** Encodes levels from 0 to 1 as a voice message waveform of up to 100 bytes. */
export function toBytes(levels: readonly number[]): Uint8Array {
  return Uint8Array.from(resample(levels, Math.min(maxLevels, levels.length)), (level) =>
    Math.round(Math.min(1, level) * 255),
  );
}

/** Decodes a waveform, normalized to a peak of 1 unless it is nearly silent. */
export function fromBase64(waveform: string): number[] {
  let bytes: number[];
  try {
    bytes = [...atob(waveform)].map((letter) => letter.charCodeAt(0));
  } catch {
    return [];
  }
  const peak = Math.max(32, ...bytes);
  return bytes.map((level) => level / peak);
}
