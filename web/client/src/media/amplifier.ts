import { graphOutput, type GraphOutput } from "./transport/graph-output.js";

interface Amplified {
  readonly source: MediaStreamAudioSourceNode;
  readonly gain: GainNode;
  /** Present while the track is off center. */
  panner?: StereoPannerNode | undefined;
}

/** Gain ramp duration in seconds, to avoid clicks. */
const RAMP_SECONDS = 0.05;
/** What the limiter adds: 0.6 of its reduction at full scale, 2.85 dB (Web Audio API, "Computing the makeup gain"). */
const MAKEUP_GAIN = 10 ** ((0.6 * 2.85) / 20);

/**
 * Amplifies tracks beyond the maximum `volume` of an `<audio>` element. The audio runs through Web Audio.
 *
 * Chromium feeds a remote track to Web Audio only while an element, possibly muted, also plays it (crbug.com/933677).
 * On desktop, echo cancellation covers all browser output ("Chrome-wide echo cancellation", quoted in
 * github.com/webrtc/samples/issues/1243), but Android relies on the device's. Only tracks that need a gain above 1
 * or a stereo position, or any gain where `volume` is locked, therefore take this path.
 */
export class Amplifier {
  readonly #context = new AudioContext({ latencyHint: "interactive" });
  /** Prevents clipping. */
  readonly #limiter = new DynamicsCompressorNode(this.#context, {
    threshold: -3,
    knee: 0,
    ratio: 20,
    attack: 0.002,
    release: 0.1,
  });
  readonly #amplified = new Map<MediaStreamTrack, Amplified>();
  readonly output: GraphOutput;
  readonly #clicked = () => this.resume();
  readonly #changed: () => void;

  /** `changed` is called when the browser starts or suspends playback. */
  constructor(speaker: string, changed: () => void) {
    this.#changed = changed;
    this.output = graphOutput(this.#context, speaker, changed);
    this.#limiter.connect(this.output.node);
    // WebKit starts a context only during capture or a gesture, and a saved volume is restored without one.
    document.addEventListener("click", this.#clicked, { capture: true });
    this.#context.addEventListener("statechange", changed);
    this.resume();
  }

  /** False before the first user gesture, and during a phone call on iOS. */
  get running(): boolean {
    return this.#context.state === "running" && this.output.playing;
  }

  /** Plays the track with the given linear gain, at a stereo position from -1 to 1. */
  amplify(track: MediaStreamTrack, factor: number, pan = 0): void {
    const amplified = this.#amplified.get(track) ?? this.#add(track);
    const { gain } = amplified;
    if ((pan !== 0) !== (amplified.panner !== undefined)) {
      gain.disconnect();
      amplified.panner?.disconnect();
      amplified.panner =
        pan === 0 ? undefined : new StereoPannerNode(this.#context, { channelCount: 1, channelCountMode: "explicit" });
      (amplified.panner ? gain.connect(amplified.panner) : gain).connect(this.#limiter);
    }
    if (amplified.panner) amplified.panner.pan.value = pan;
    // Equal-power panning has half the power of the same signal on both channels.
    const panned = pan === 0 ? factor : factor * Math.SQRT2;
    gain.gain.setTargetAtTime(panned / MAKEUP_GAIN, this.#context.currentTime, RAMP_SECONDS / 3);
  }

  drop(track: MediaStreamTrack): void {
    const { source, gain, panner } = this.#amplified.get(track) ?? {};
    this.#amplified.delete(track);
    source?.disconnect();
    gain?.disconnect();
    panner?.disconnect();
  }

  /** Retries playback. Call it from a user gesture if autoplay was blocked. */
  resume(): void {
    // Also covers WebKit's nonstandard "interrupted" state.
    if (this.#context.state !== "running") void this.#context.resume().catch(() => undefined);
    this.output.resume();
  }

  close(): void {
    this.#context.removeEventListener("statechange", this.#changed);
    for (const track of [...this.#amplified.keys()]) this.drop(track);
    document.removeEventListener("click", this.#clicked, { capture: true });
    this.output.close();
    void this.#context.close().catch(() => undefined);
  }

  #add(track: MediaStreamTrack): Amplified {
    const source = new MediaStreamAudioSourceNode(this.#context, { mediaStream: new MediaStream([track]) });
    const gain = new GainNode(this.#context, { gain: 1 });
    source.connect(gain).connect(this.#limiter);
    const amplified = { source, gain };
    this.#amplified.set(track, amplified);
    return amplified;
  }
}
