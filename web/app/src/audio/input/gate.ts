/** Input sensitivity: always transmit, follow the noise floor, or use a fixed threshold. */
export type Gate = "off" | "auto" | "manual";

export interface InputSettings {
  readonly gate: Gate;
  /** For `manual`, in dBFS. */
  readonly threshold: number;
  /** Linear gain, 0 to 2. It does not affect the threshold. */
  readonly volume: number;
}

export const defaultInput: InputSettings = { gate: "off", threshold: -45, volume: 1 };
export const minThreshold = -80;
export const maxThreshold = -10;

/** The gate's state, with levels in dBFS. */
export interface GateReading {
  readonly level: number;
  readonly threshold: number;
  readonly open: boolean;
}

/** Seconds by which the audio trails the detector, so that the soft onset of a word passes too. */
export const lookahead = 0.04;
/** Seconds: level smoothing, staying open across pauses, fading in and fading out. */
const [smoothing, hold, attack, release] = [0.005, 0.4, 0.005, 0.08];
/** An open gate closes this many dB below its threshold, which prevents chatter. */
const hysteresis = 4;
/** The automatic threshold is this many dB above the noise floor, within a range that any speech exceeds. */
const automatic = { margin: 10, lowest: -60, highest: -35, floorRisePerSecond: 5 };
/** Amplified samples above this are compressed instead of clipped. */
const knee = 0.8;

/** A noise gate with lookahead, followed by the input volume. It does not allocate while processing. */
export class NoiseGate implements GateReading {
  settings = defaultInput;
  level = -100;
  threshold = automatic.lowest;
  readonly #rate: number;
  readonly #delay: Float32Array;
  #at = 0;
  #power = 0;
  #floor = automatic.lowest - automatic.margin;
  /** Seconds until the gate closes. */
  #held = 0;
  #gain = 0;

  constructor(rate: number) {
    this.#rate = rate;
    this.#delay = new Float32Array(Math.round(lookahead * rate));
  }

  get open(): boolean {
    return this.settings.gate === "off" || this.#held > 0;
  }

  /** Processes a block of a few milliseconds. */
  process(input: Float32Array, output: Float32Array): void {
    this.#detect(input);
    const { gate, volume } = this.settings;
    const target = this.open ? 1 : 0;
    const step = 1 / (this.#rate * (target > this.#gain ? attack : release));
    for (let i = 0; i < input.length; i++) {
      const delayed = this.#delay[this.#at]!;
      this.#delay[this.#at] = input[i]!;
      this.#at = (this.#at + 1) % this.#delay.length;
      this.#gain += Math.max(-step, Math.min(step, target - this.#gain));
      const sample = (gate === "off" ? input[i]! : delayed) * this.#gain * volume;
      const excess = Math.abs(sample) - knee;
      output[i] =
        volume > 1 && excess > 0 ? Math.sign(sample) * (knee + (1 - knee) * Math.tanh(excess / (1 - knee))) : sample;
    }
  }

  #detect(input: Float32Array): void {
    const seconds = input.length / this.#rate;
    let sum = 0;
    for (let i = 0; i < input.length; i++) sum += input[i]! ** 2;
    this.#power += (sum / input.length - this.#power) * Math.min(1, seconds / smoothing);
    this.level = 10 * Math.log10(this.#power + 1e-10);
    // The floor drops into each pause and rises slowly, so speech does not lift it.
    const { margin, lowest, highest, floorRisePerSecond } = automatic;
    this.#floor = Math.max(
      lowest - margin,
      Math.min(highest - margin, this.level, this.#floor + floorRisePerSecond * seconds),
    );
    this.threshold = this.settings.gate === "manual" ? this.settings.threshold : this.#floor + margin;
    const slack = this.#held > 0 && this.settings.gate === "manual" ? hysteresis : 0;
    this.#held = this.level > this.threshold - slack ? hold : Math.max(0, this.#held - seconds);
  }
}
