import { createDenoiser, RATE, type Denoiser } from "./model";
import type { Pipeline } from "./monitor";

/** Samples per reading: 170 ms, much longer than the filter's delay. */
const WINDOW = 8_192;

/** Denoises in an AudioContext. */
export function graphPipeline(input: MediaStreamTrack): Pipeline {
  const context = new AudioContext({ sampleRate: RATE, latencyHint: "interactive" });
  const destination = new MediaStreamAudioDestinationNode(context, { channelCount: 1 });
  const [before, after] = [peakMeter(context), peakMeter(context)];
  let denoiser: Denoiser | undefined;
  let closed = false;
  let time = 0;
  return {
    track: destination.stream.getAudioTracks()[0]!,
    async connect(failed) {
      const source = new MediaStreamAudioSourceNode(context, { mediaStream: new MediaStream([input]) });
      denoiser = await createDenoiser(context, failed);
      if (closed) return denoiser.close();
      for (const to of [denoiser.input, before.node]) source.connect(to);
      for (const to of [destination, after.node]) denoiser.output.connect(to);
      time = context.currentTime;
    },
    read() {
      const advanced = context.state === "running" && context.currentTime > time;
      time = context.currentTime;
      // iOS interrupts the context for a phone call, along with the microphone.
      if (context.state !== "running") void context.resume().catch(() => {});
      return { advanced, before: before.read(), after: after.read() };
    },
    close() {
      closed = true;
      denoiser?.close();
      void context.close().catch(() => {});
    },
  };
}

/** `read` returns the node's recent peak, ignoring NaN. */
function peakMeter(context: AudioContext): { node: AudioNode; read: () => number } {
  const node = new AnalyserNode(context, { fftSize: WINDOW });
  const samples = new Float32Array(WINDOW);
  const read = () => {
    node.getFloatTimeDomainData(samples);
    return samples.reduce((peak, sample) => (Math.abs(sample) > peak ? Math.abs(sample) : peak), 0);
  };
  return { node, read };
}
