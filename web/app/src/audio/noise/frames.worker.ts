/**
 * Runs the denoiser's two worklet processors on a track's frames. It provides what they need of an
 * AudioWorkletGlobalScope.
 */
import type { FrameJob, Peaks } from "./frames";

interface Processor {
  process(inputs: Float32Array[][], outputs: Float32Array[][]): boolean;
}
type ProcessorClass = new (options: object) => Processor;

/** The render quantum, which is the only block size that the processors accept. */
const BLOCK = 128;
/** Frames per report. */
const REPORT_EVERY = 10;

addEventListener("message", ({ data }: MessageEvent<FrameJob>) => void run(data).catch(reportError), { once: true });

async function run({ modules, wasmBinary, sampleRate, readable, writable }: FrameJob): Promise<void> {
  const processors: Processor[] = [];
  Object.assign(globalThis, {
    sampleRate,
    AudioWorkletProcessor: class {
      readonly port = new EventTarget();
    },
    registerProcessor: (_: string, Processor: ProcessorClass) =>
      processors.push(new Processor({ processorOptions: { wasmBinary, maxChannels: 1 } })),
  });
  for (const url of modules) await import(/* @vite-ignore */ url);
  const [model, treble] = processors as [Processor, Processor];
  const [raw, voice, done] = [new Float32Array(BLOCK), new Float32Array(BLOCK), new Float32Array(BLOCK)];
  let [filled, frames] = [0, 0];
  let peaks: Peaks = { before: 0, after: 0 };

  function denoise(frame: AudioData): AudioData {
    if (frame.sampleRate !== sampleRate) throw new Error(`the microphone has changed to ${frame.sampleRate} Hz`);
    const { numberOfFrames, timestamp } = frame;
    const data = new Float32Array(numberOfFrames);
    frame.copyTo(data, { planeIndex: 0, format: "f32-planar" });
    frame.close();
    for (let i = 0; i < data.length; i++) {
      raw[filled] = data[i]!;
      data[i] = done[filled]!;
      if (Math.abs(raw[filled]!) > peaks.before) peaks.before = Math.abs(raw[filled]!);
      if (Math.abs(data[i]!) > peaks.after) peaks.after = Math.abs(data[i]!);
      if ((filled = (filled + 1) % BLOCK) > 0) continue;
      model.process([[raw]], [[voice]]);
      treble.process([[voice], [raw]], [[done]]);
    }
    if (++frames % REPORT_EVERY === 0) {
      postMessage(peaks);
      peaks = { before: 0, after: 0 };
    }
    return new AudioData({ format: "f32-planar", sampleRate, numberOfChannels: 1, numberOfFrames, timestamp, data });
  }

  const writer = writable.getWriter();
  for (const reader = readable.getReader(); ;) {
    const { value } = await reader.read();
    if (!value) return;
    await writer.write(denoise(value));
  }
}
