import { playMelody, type Melody } from "./melody.js";

/**
 * Blink freezes a hidden page on Android a minute after it was last audible, which pauses all its audio, even with WebRTC
 * and an open microphone (`PageSchedulerImpl::UpdateFrozenState`, feature `stop-in-background`). A page is audible above
 * -72 dBFS (`AudioStreamMonitor`). This tone is above that, and below what a speaker reproduces or an ear hears.
 */
const KEEP_ALIVE = { frequency: 20, gain: 10 ** (-60 / 20) };
/** The longest window of an analyser: 0.7 s at 48 kHz. */
const WINDOW = 32_768;
/** The sound for a lost microphone. */
const ALERT: Melody = { notes: [622.25, 415.3, 622.25, 415.3], step: 0.13, gain: 0.12 };

/** The audio graph of a hidden page. It is connected to no track that is sent. */
export class BackgroundAudio {
  readonly #context = new AudioContext({ latencyHint: "playback" });
  #probe:
    | { track: MediaStreamTrack; source: AudioNode; analyser: AnalyserNode; samples: Float32Array<ArrayBuffer> }
    | undefined;

  constructor() {
    this.resume();
  }

  preventFreezing(): void {
    const tone = new OscillatorNode(this.#context, { frequency: KEEP_ALIVE.frequency });
    tone.connect(new GainNode(this.#context, { gain: KEEP_ALIVE.gain })).connect(this.#context.destination);
    tone.start();
  }

  /** Whether a track has just delivered nothing but zeros. A microphone that works has noise. */
  isDigitalSilence(track: MediaStreamTrack): boolean {
    if (this.#probe?.track !== track) {
      this.#probe?.source.disconnect();
      const source = new MediaStreamAudioSourceNode(this.#context, { mediaStream: new MediaStream([track]) });
      const analyser = new AnalyserNode(this.#context, { fftSize: WINDOW });
      source.connect(analyser);
      this.#probe = { track, source, analyser, samples: new Float32Array(WINDOW) };
      return false;
    }
    const { analyser, samples } = this.#probe;
    analyser.getFloatTimeDomainData(samples);
    return this.#context.state === "running" && samples.every((sample) => sample === 0);
  }

  playAlert(): void {
    playMelody(this.#context, ALERT);
  }

  resume(): void {
    if (this.#context.state !== "running") this.#context.resume().catch(() => undefined); // tried again at each check
  }

  close(): void {
    this.#probe?.source.disconnect();
    this.#context.close().catch(() => undefined); // it is closed already
  }
}
