/** Milliseconds between checks. */
const INTERVAL = 250;
/** Consecutive bad checks that count as a failure: before the first output, and after it. */
const TOLERATED = { starting: 20, running: 6 };
/** Peak above which the input is more than digital silence: -80 dBFS. */
const AUDIBLE = 1e-4;

/** A filter's progress since the last reading, and the recent peaks of its input and output. */
export interface Reading {
  advanced: boolean;
  before: number;
  after: number;
}

/** A way to run the model on a track. */
export interface Pipeline {
  /** The output. */
  readonly track: MediaStreamTrack;
  /** Loads the model and starts. `failed` is called if it crashes. */
  connect(failed: () => void): Promise<void>;
  read(): Reading;
  close(): void;
}

export interface MonitorHandlers {
  /** Called once, at the first output. */
  started: () => void;
  failed: () => void;
}

/**
 * Detects a filter that passes no audio although nothing reported an error: it is suspended
 * or stalled, or it outputs only zeros or NaN for an audible input. Suppressed noise is quiet, but
 * never exactly zero. Returns a function that stops monitoring.
 */
export function monitor(
  device: MediaStreamTrack,
  pipeline: Pipeline,
  { started, failed }: MonitorHandlers,
): () => void {
  let phase: keyof typeof TOLERATED = "starting";
  let bad = 0;
  const timer = setInterval(() => {
    const { advanced, before, after } = pipeline.read();
    if (device.muted) bad = 0;
    else if (advanced && after > 0) {
      bad = 0;
      if (phase === "starting") started();
      phase = "running";
    } else if ((!advanced || before > AUDIBLE) && ++bad >= TOLERATED[phase]) {
      clearInterval(timer);
      failed();
    }
  }, INTERVAL);
  return () => clearInterval(timer);
}
