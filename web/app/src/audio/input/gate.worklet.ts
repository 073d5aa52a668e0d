import { NoiseGate, type GateReading, type InputSettings } from "./gate";

// The AudioWorkletGlobalScope is not in TypeScript's DOM library.
declare const sampleRate: number;
declare class AudioWorkletProcessor {
  readonly port: MessagePort;
}
declare function registerProcessor(
  name: string,
  processor: new (options: { processorOptions: InputSettings }) => AudioWorkletProcessor,
): void;

/** Blocks between two readings: about 50 ms. */
const READING_BLOCKS = 18;

/** Runs a `NoiseGate`. Its port takes `InputSettings` and reports a `GateReading` with the recent peak level. */
class GateProcessor extends AudioWorkletProcessor {
  readonly #gate = new NoiseGate(sampleRate);
  #blocks = 0;
  #peak = -Infinity;

  constructor({ processorOptions }: { processorOptions: InputSettings }) {
    super();
    this.#gate.settings = processorOptions;
    this.port.onmessage = ({ data }: MessageEvent<InputSettings>) => (this.#gate.settings = data);
  }

  process(inputs: Float32Array[][], outputs: Float32Array[][]): boolean {
    const input = inputs[0]?.[0];
    if (input) this.#gate.process(input, outputs[0]![0]!);
    this.#peak = Math.max(this.#peak, this.#gate.level);
    if (++this.#blocks % READING_BLOCKS === 0) {
      this.port.postMessage({
        level: this.#peak,
        threshold: this.#gate.threshold,
        open: this.#gate.open,
      } satisfies GateReading);
      this.#peak = -Infinity;
    }
    return true;
  }
}

registerProcessor("hubbub-gate", GateProcessor);
