/** A sample rate sufficient for speech. */
const rate = 24_000;

/**
 * Transcodes a recording to seekable WAV. MediaRecorder output in some browsers has neither a duration nor an index.
 * Rejects if decoding fails.
 */
export async function toWave(recording: Blob): Promise<Blob> {
  const sound = await new OfflineAudioContext(1, 1, rate).decodeAudioData(await recording.arrayBuffer());
  return wave(sound.getChannelData(0), sound.sampleRate);
}

/** Encodes float samples as 16-bit mono WAV. */
export function wave(samples: Float32Array, sampleRate: number): Blob {
  return pcmWave(
    Int16Array.from(samples, (sample) => Math.max(-1, Math.min(1, sample)) * 0x7fff),
    sampleRate,
    1,
  );
}

/** Interleaved 16-bit samples as a WAVE file. */
export function pcmWave(samples: Int16Array<ArrayBuffer>, sampleRate: number, channels: number): Blob {
  const size = samples.byteLength;
  const header = new DataView(new ArrayBuffer(44));
  const text = (at: number, letters: string) =>
    [...letters].forEach((letter, i) => header.setUint8(at + i, letter.charCodeAt(0)));
  text(0, "RIFF");
  header.setUint32(4, 36 + size, true);
  text(8, "WAVEfmt ");
  header.setUint32(16, 16, true);
  header.setUint16(20, 1, true); // PCM
  header.setUint16(22, channels, true);
  header.setUint32(24, sampleRate, true);
  header.setUint32(28, sampleRate * channels * 2, true);
  header.setUint16(32, channels * 2, true);
  header.setUint16(34, 16, true);
  text(36, "data");
  header.setUint32(40, size, true);
  // Typed arrays are little-endian on all browser platforms, as WAV requires.
  return new Blob([header, samples], { type: "audio/wav" });
}
