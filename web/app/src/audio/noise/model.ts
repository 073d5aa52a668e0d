import { GtcrnWorkletNode } from "@sapphi-red/web-noise-suppressor";
import worklet from "@sapphi-red/web-noise-suppressor/gtcrnWorklet.js?url";
import model from "@sapphi-red/web-noise-suppressor/gtcrn.wasm?url";
import trebleWorklet from "./treble.worklet.ts?worker&url";

/** The only sample rate that the model and its filters support. */
export const RATE = 48_000;

/** The scripts of the model's processor, and of the one that follows it. */
export const MODULES = [worklet, trebleWorklet];

/** A noise suppression subgraph. */
export interface Denoiser {
  readonly input: AudioNode;
  readonly output: AudioNode;
  close(): void;
}

/**
 * Runs the GTCRN speech enhancement model in an AudioWorklet, with 32 ms of latency. `failed` is called if a worklet
 * crashes and goes silent.
 */
export async function createDenoiser(context: BaseAudioContext, failed: () => void): Promise<Denoiser> {
  const [wasmBinary] = await Promise.all([loadModel(), ...MODULES.map((url) => context.audioWorklet.addModule(url))]);
  const input = new GainNode(context);
  // The package's types require an AudioContext, but a BaseAudioContext suffices.
  const voice = new GtcrnWorkletNode(context as AudioContext, { maxChannels: 1, wasmBinary });
  const output = new AudioWorkletNode(context, "hubbub-treble", { numberOfInputs: 2, outputChannelCount: [1] });
  input.connect(voice).connect(output, 0, 0);
  input.connect(output, 0, 1);
  for (const node of [voice, output]) node.addEventListener("processorerror", failed);
  return { input, output, close: () => voice.destroy() };
}

/**
 * The package's loader ignores the HTTP status (`fetchArrayBuffer.ts`), and its worklet outputs silence
 * when compiling fails (`gtcrn/workletProcessor.ts`). Compiling here too exposes a corrupt file, and a
 * CSP without 'wasm-unsafe-eval'.
 */
export async function loadModel(): Promise<ArrayBuffer> {
  const response = await fetch(model);
  if (!response.ok) throw new Error(`loading the noise model failed with status ${response.status}`);
  const binary = await response.arrayBuffer();
  await WebAssembly.compile(binary);
  return binary;
}
