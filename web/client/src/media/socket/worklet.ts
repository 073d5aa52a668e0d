/** The entry point of the audio worklet, which captures its inputs and plays the slots. */
import { Framer } from "./framer.js";
import { RATE } from "./playout/audio.js";
import { BLOCK, Mixer } from "./playout/mixer.js";
import { Resampler } from "./playout/resampler.js";
import { FRAMES_PER_SECOND, INPUTS, PROCESSOR, type FromWorklet, type ToWorklet } from "./worklet-messages.js";

// The AudioWorkletGlobalScope is not in TypeScript's DOM library.
declare const sampleRate: number;
declare const currentFrame: number;
declare class AudioWorkletProcessor {
  readonly port: MessagePort;
}
declare function registerProcessor(name: string, processor: new () => AudioWorkletProcessor): void;

class VoiceProcessor extends AudioWorkletProcessor {
  readonly #mixer = new Mixer();
  readonly #output = sampleRate === RATE ? this.#mixer : new Resampler(sampleRate, (to) => this.#mixer.render(to));
  readonly #framers = INPUTS.map(
    (input) =>
      new Framer(input, Math.round(sampleRate / FRAMES_PER_SECOND), (frame) => this.#post(frame, frame.samples.buffer)),
  );
  /** In samples. */
  #time = 0;
  #reportedAt = 0;

  constructor() {
    super();
    this.port.onmessage = ({ data }: MessageEvent<ToWorklet>) => {
      if ("frame" in data) this.#mixer.push(data.mid, data.frame);
      else this.#mixer.setGains(data.mid, data.gains);
    };
  }

  process(inputs: Float32Array[][], outputs: Float32Array[][]): boolean {
    // Chromium does not advance `currentFrame` while the page is changing the graph
    // (`BaseAudioContext::UpdateWorkletGlobalScopeOnRenderingThread`).
    this.#time = Math.max(this.#time, currentFrame);
    this.#framers.forEach((framer, index) => framer.add(inputs[index] ?? [], this.#time));
    const [left, right] = outputs[0] ?? [];
    if (left && right) this.#output.render({ left, right });
    this.#time += BLOCK;
    if (this.#time - this.#reportedAt >= sampleRate) {
      this.#reportedAt = this.#time;
      this.#post({ counters: this.#mixer.counters() });
    }
    return true;
  }

  #post(message: FromWorklet, ...transfer: Transferable[]): void {
    this.port.postMessage(message, transfer);
  }
}

registerProcessor(PROCESSOR, VoiceProcessor);
