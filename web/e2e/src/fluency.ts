import type { AudioStats } from "./instrument.ts";
import type { SDKPerson } from "./sdk-person.ts";

/** Audio and video quality at one receiver over an interval. Rates include RTP headers. */
export interface Fluency {
  seconds: number;
  /** Bits per second. */
  videoRate: number;
  audioRate: number;
  framesPerSecond: number;
  /** At the end of the interval, or 0 before the first frame. */
  width: number;
  height: number;
  freezes: number;
  /** Seconds. */
  freezeTime: number;
  /** Fraction of played audio that was concealed, with and without silent concealment. */
  concealed: number;
  concealedAudibly: number;
  /** Mean jitter buffer delay since the call started, in milliseconds. */
  audioDelay: number;
  plis: number;
  retransmitted: number;
  /** Longest time without a new frame, in seconds, with 0.5 s resolution. */
  longestPause: number;
}

/** Minimum sample size, which speakers send in under half a second. With fewer, one packet skews the ratio. */
const ENOUGH = 20;

/**
 * Returns a function that reports the ratio of received to sent audio packets since its previous call, or initially
 * since the connections started. The ratio is about 0.5 when the server merges packets, and NaN until there are enough.
 * The listener's statistics come first.
 */
export function sharesOfPackets([listener, ...speakers]: (() => Promise<AudioStats>)[]): () => Promise<number> {
  let [received, sent] = [0, 0];
  return async () => {
    const [heard, ...spoken] = await Promise.all([listener!(), ...speakers.map((stats) => stats())]);
    const total = spoken.reduce((sum, { packetsSent }) => sum + packetsSent, 0);
    if (total - sent < ENOUGH) return NaN;
    const share = (heard.packetsReceived - received) / (total - sent);
    [received, sent] = [heard.packetsReceived, total];
    return share;
  };
}

/** Polling interval for new frames, in milliseconds. */
const STEP = 500;

/** Measures a participant's received media for the given duration. */
export async function watchFluency(person: SDKPerson, seconds: number): Promise<Fluency> {
  const [video, audio] = [await person.videoStats(), await person.stats()];
  const begin = performance.now();
  const longestPause = await person.page.evaluate(pauses, { milliseconds: 1000 * seconds, step: STEP });
  const [videoAfter, audioAfter] = [await person.videoStats(), await person.stats()];
  const elapsed = (performance.now() - begin) / 1000;

  const received = (name: keyof typeof video.received) => videoAfter.received[name] - video.received[name];
  const heard = (name: keyof typeof audio) => audioAfter[name] - audio[name];
  return {
    seconds: elapsed,
    videoRate: (8 * received("bytes")) / elapsed,
    audioRate: (8 * (heard("bytesReceived") + heard("headerBytesReceived"))) / elapsed,
    framesPerSecond: received("framesDecoded") / elapsed,
    width: videoAfter.received.width,
    height: videoAfter.received.height,
    freezes: received("freezes"),
    freezeTime: received("freezeTime"),
    concealed: heard("concealedSamples") / heard("totalSamplesReceived"),
    concealedAudibly: (heard("concealedSamples") - heard("silentConcealedSamples")) / heard("totalSamplesReceived"),
    audioDelay: audioAfter.jitterBufferDelay,
    plis: received("plis"),
    retransmitted: received("retransmittedPackets"),
    longestPause,
  };
}

/** Runs in the page: returns the longest time without a decoded frame, in seconds. */
async function pauses({ milliseconds, step }: { milliseconds: number; step: number }): Promise<number> {
  const begin = performance.now();
  let [frames, last, longest] = [-1, begin, 0];
  for (let now = begin; now < begin + milliseconds;) {
    const { received } = await window.videoInstrument.stats();
    now = performance.now();
    if (received.framesDecoded !== frames) [frames, last] = [received.framesDecoded, now];
    longest = Math.max(longest, now - last);
    await new Promise((resolve) => setTimeout(resolve, step));
  }
  return longest / 1000;
}
