import { OpusDecoder } from "opus-decoder";
import { pcmWave } from "../audio/wave";
import { OggFile } from "./ogg-file";

const rate = 48_000;
const channels = 2;
/** The encoder's delay, as the server writes it into each track's header. */
const preSkip = 312;
/** Samples that a decoder needs to converge after a seek (RFC 7845, section 4.6). */
const preRoll = 3840;

/** Decodes a range of a track to WAV. Both arguments are whole seconds. */
export type Decode = (from: number, length: number) => Promise<Blob>;

/** Decodes an Ogg Opus track of the server with libopus, compiled to WebAssembly. */
export function decoderFor(url: string, size: number): Decode {
  const file = new OggFile(async (offset, length) => {
    const response = await fetch(url, { headers: { Range: `bytes=${offset}-${offset + length - 1}` } });
    if (!response.ok) throw new Error(`loading a track failed with status ${response.status}`);
    const bytes = new Uint8Array(await response.arrayBuffer());
    return response.status === 206 ? bytes : bytes.subarray(offset, offset + length); // a proxy may ignore Range
  }, size);

  return async (from, length) => {
    const first = from * rate + preSkip;
    const last = first + length * rate;
    const pcm = new Int16Array(length * rate * channels);
    const decoder = new OpusDecoder({ channels });
    await decoder.ready;
    try {
      for await (const { start, packets } of file.pagesFrom(Math.max(0, first - preRoll))) {
        if (start >= last) break;
        const { channelData, samplesDecoded } = decoder.decodeFrames([...packets]);
        const end = Math.min(last, start + samplesDecoded);
        channelData.forEach((samples, channel) => {
          for (let i = Math.max(first, start); i < end; i++)
            pcm[(i - first) * channels + channel] = Math.max(-1, Math.min(1, samples[i - start]!)) * 0x7fff;
        });
      }
    } finally {
      decoder.free();
    }
    return pcmWave(pcm, rate, channels);
  };
}
