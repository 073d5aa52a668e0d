import worker from "./frames.worker.ts?worker&url";
import { loadModel, MODULES, RATE } from "./model";
import type { Pipeline, Reading } from "./monitor";

/** Chromium's main-thread form of "MediaStreamTrack Insertable Media Processing using Streams". */
interface InsertableStreams {
  MediaStreamTrackProcessor?: new (init: { track: MediaStreamTrack }) => { readable: ReadableStream<AudioData> };
  MediaStreamTrackGenerator?: new (init: {
    kind: "audio";
  }) => MediaStreamTrack & { writable: WritableStream<AudioData> };
}

/** The worker's only message. */
export interface FrameJob {
  readonly modules: readonly string[];
  readonly wasmBinary: ArrayBuffer;
  readonly sampleRate: number;
  readonly readable: ReadableStream<AudioData>;
  readonly writable: WritableStream<AudioData>;
}

/** What the worker reports ten times a second. */
export type Peaks = Omit<Reading, "advanced">;

/**
 * Denoises each frame in a worker as it is captured. An AudioContext has a clock of its own, and buffers the microphone
 * for it. Undefined where the browser lacks the API, or the track needs resampling.
 */
export function framePipeline(input: MediaStreamTrack): Pipeline | undefined {
  const { MediaStreamTrackProcessor: Processor, MediaStreamTrackGenerator: Generator } =
    globalThis as InsertableStreams;
  if (!Processor || !Generator || input.getSettings().sampleRate !== RATE) return undefined;
  const track = new Generator({ kind: "audio" });
  const thread = new Worker(worker, { type: "module" });
  let latest: Peaks | undefined;
  thread.onmessage = ({ data }: MessageEvent<Peaks>) => (latest = data);
  const crashed = new Promise<void>((resolve) => {
    thread.onerror = (event) => {
      event.preventDefault();
      resolve();
    };
  });
  let closed = false;
  return {
    track,
    async connect(failed) {
      void crashed.then(failed);
      const wasmBinary = await loadModel();
      if (closed) return;
      const [{ readable }, { writable }] = [new Processor({ track: input }), track];
      const job: FrameJob = { modules: MODULES, wasmBinary, sampleRate: RATE, readable, writable };
      thread.postMessage(job, [readable, writable]);
    },
    read() {
      const reading = { advanced: latest !== undefined, before: 0, after: 0, ...latest };
      latest = undefined;
      return reading;
    },
    close() {
      closed = true;
      thread.terminate();
    },
  };
}
