/** Milliseconds between checks. */
const INTERVAL = 250;
/** Samples per check: 170 ms, much longer than the filter's delay. */
const WINDOW = 8_192;
/** Consecutive bad checks that count as a failure: before the first output, and after it. */
const TOLERATED = { starting: 20, running: 6 };
/** Peak above which the input is more than digital silence: -80 dBFS. */
const AUDIBLE = 1e-4;

export interface MonitorHandlers {
  /** Called once, at the first output. */
  started: () => void;
  failed: () => void;
}

/**
 * Detects a filter that passes no audio although nothing reported an error: its context is suspended
 * or stalled, or it outputs only zeros or NaN for an audible input. Suppressed noise is quiet, but
 * never exactly zero. Returns a function that stops monitoring.
 */
export function monitor(
  device: MediaStreamTrack,
  context: AudioContext,
  input: AudioNode,
  output: AudioNode,
  { started, failed }: MonitorHandlers,
): () => void {
  const [before, after] = [peakMeter(context, input), peakMeter(context, output)];
  let phase: keyof typeof TOLERATED = "starting";
  let time = context.currentTime;
  let bad = 0;
  const timer = setInterval(() => {
    const advanced = context.state === "running" && context.currentTime > time;
    time = context.currentTime;
    // iOS interrupts the context for a phone call, along with the microphone.
    if (context.state !== "running") void context.resume().catch(() => {});
    if (device.muted) bad = 0;
    else if (advanced && after() > 0) {
      bad = 0;
      if (phase === "starting") started();
      phase = "running";
    } else if ((!advanced || before() > AUDIBLE) && ++bad >= TOLERATED[phase]) {
      clearInterval(timer);
      failed();
    }
  }, INTERVAL);
  return () => clearInterval(timer);
}

/** Returns a function that reads the node's recent peak, ignoring NaN. */
function peakMeter(context: AudioContext, node: AudioNode): () => number {
  const analyser = new AnalyserNode(context, { fftSize: WINDOW });
  const samples = new Float32Array(WINDOW);
  node.connect(analyser);
  return () => {
    analyser.getFloatTimeDomainData(samples);
    return samples.reduce((peak, sample) => (Math.abs(sample) > peak ? Math.abs(sample) : peak), 0);
  };
}
