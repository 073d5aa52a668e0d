import { output } from "./output-context";
import { normalizationGain } from "./clip";

/** Beyond this, a new sound stops the oldest. */
const maxConcurrent = 3;
/** Time constant of volume changes, to avoid clicks. */
const rampSeconds = 0.02;

/**
 * Plays loudness-normalized clips. Output goes through an `<audio>` element, because Web Audio in Firefox and Safari
 * cannot select an output device.
 */
export class SoundPlayer {
  #output: Output | undefined;
  #playing: AudioBufferSourceNode[] = [];
  /** Counts calls of `stop`, which also cancels sounds that wait for the context. */
  #stops = 0;
  #volume = 1;
  #speaker = "";

  /** Sets the volume from 0 to 1, including for clips already playing. */
  setVolume(volume: number): void {
    this.#volume = volume;
    const { context, gain } = this.#output ?? {};
    if (context) gain?.gain.setTargetAtTime(volume, context.currentTime, rampSeconds);
  }

  /** Selects the output device; empty for the default. An unavailable device is ignored. */
  setSpeaker(speaker: string): void {
    if (speaker === this.#speaker) return;
    this.#speaker = speaker;
    void this.#output?.element.setSinkId?.(speaker).catch(() => {});
  }

  /** `loudness` is a gain applied on top of normalization. */
  play(sound: AudioBuffer, loudness = 1): void {
    if (this.#volume === 0 || loudness === 0) return;
    const opened = (this.#output ??= this.#open());
    // The element is paused before the first gesture, and after a phone call on iOS.
    if (opened.element.paused) void opened.element.play().catch(() => {});
    const stops = this.#stops;
    void output.play(() => (stops === this.#stops ? this.#start(opened, sound, loudness) : undefined));
  }

  stop(): void {
    this.#stops++;
    for (const source of this.#playing.splice(0)) source.stop();
  }

  close(): void {
    this.stop();
    const { gain, element, release } = this.#output ?? {};
    this.#output = undefined;
    gain?.disconnect();
    element?.pause();
    element?.remove();
    release?.();
  }

  #start({ context, gain }: Output, sound: AudioBuffer, loudness: number): AudioBufferSourceNode {
    const source = new AudioBufferSourceNode(context, { buffer: sound });
    const normalizer = new GainNode(context, {
      gain: loudness * normalizationGain(sound.getChannelData(0), sound.sampleRate),
    });
    source.connect(normalizer).connect(gain);
    source.onended = () => {
      normalizer.disconnect();
      this.#playing = this.#playing.filter((one) => one !== source);
    };
    source.start();
    this.#playing.push(source);
    while (this.#playing.length > maxConcurrent) this.#playing.shift()?.stop();
    return source;
  }

  #open(): Output {
    const { context, release } = output.hold();
    const gain = new GainNode(context, { gain: this.#volume });
    const limiter = new DynamicsCompressorNode(context, {
      threshold: -3,
      knee: 0,
      ratio: 20,
      attack: 0.002,
      release: 0.1,
    });
    const destination = new MediaStreamAudioDestinationNode(context);
    gain.connect(limiter).connect(destination);
    const element: Output["element"] = document.createElement("audio");
    element.hidden = true;
    element.srcObject = destination.stream;
    // WebKit does not retain detached elements.
    document.body.append(element);
    if (this.#speaker) void element.setSinkId?.(this.#speaker).catch(() => {});
    return { context, gain, element, release };
  }
}

interface Output {
  readonly context: AudioContext;
  readonly release: () => void;
  readonly gain: GainNode;
  readonly element: Omit<HTMLAudioElement, "setSinkId"> & { setSinkId?: (id: string) => Promise<void> };
}
