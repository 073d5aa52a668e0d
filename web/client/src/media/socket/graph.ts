import { graphOutput, type GraphOutput } from "../transport/graph-output.js";
import { RATE } from "./playout/audio.js";
import type { PlayoutCounters } from "./playout/jitter-buffer.js";
import {
  FRAMES_PER_SECOND,
  INPUTS,
  PROCESSOR,
  type Captured,
  type FromWorklet,
  type Input,
  type ToWorklet,
} from "./worklet-messages.js";
import { workletUrls } from "./worklet-urls.js";

/** Seconds after which a captured frame that the page was too busy for is dropped. */
const MAX_CAPTURE_AGE = 0.3;

export interface GraphHandlers {
  captured: (frame: Captured, rate: number) => void;
  counted: (counters: PlayoutCounters) => void;
  /** The worklet has started, or the browser has started or suspended playback. */
  changed: () => void;
  /** The worklet cannot be loaded, or has thrown. */
  failed: () => void;
}

/** A Web Audio graph around the worklet: tracks go in, and the slots' mix goes to the speaker. */
export class Graph {
  // Firefox has one audio graph per sample rate, and the microphone is in that of the default rate (bugzil.la/1674892).
  readonly #context = new AudioContext(navigator.userAgent.includes("Firefox") ? {} : { sampleRate: RATE });
  readonly #handlers: GraphHandlers;
  readonly output: GraphOutput;
  readonly #sources = new Map<Input, MediaStreamAudioSourceNode>();
  #node: AudioWorkletNode | undefined;
  #closed = false;

  constructor(speaker: string, handlers: GraphHandlers) {
    this.#handlers = handlers;
    this.output = graphOutput(this.#context, speaker, handlers.changed);
    this.#context.onstatechange = handlers.changed;
    this.#start().catch((cause: unknown) => {
      if (this.#closed) return;
      console.warn("The audio worklet for voice over a WebSocket did not load.", cause);
      handlers.failed();
    });
  }

  /** False before the first user gesture, and during a phone call on iOS. */
  get running(): boolean {
    return this.#context.state === "running" && this.output.playing;
  }

  /** Captures a track, or nothing. */
  setTrack(input: Input, track: MediaStreamTrack | null): void {
    const before = this.#sources.get(input);
    if (track === (before?.mediaStream.getAudioTracks()[0] ?? null)) return;
    before?.disconnect();
    this.#sources.delete(input);
    if (!track) return;
    const source = new MediaStreamAudioSourceNode(this.#context, { mediaStream: new MediaStream([track]) });
    this.#sources.set(input, source);
    if (this.#node) source.connect(this.#node, 0, INPUTS.indexOf(input));
  }

  /** Messages are lost until the worklet has started. */
  post(message: ToWorklet, transfer: Transferable[] = []): void {
    this.#node?.port.postMessage(message, transfer);
  }

  resume(): void {
    // Also covers WebKit's nonstandard "interrupted" state.
    if (this.#context.state !== "running") void this.#context.resume().catch(() => undefined);
    this.output.resume();
  }

  close(): void {
    this.#closed = true;
    this.#context.onstatechange = null;
    for (const input of INPUTS) this.setTrack(input, null);
    this.#node?.port.close();
    this.output.close();
    void this.#context.close().catch(() => undefined);
  }

  async #start(): Promise<void> {
    await this.#load();
    if (this.#closed) return;
    const node = new AudioWorkletNode(this.#context, PROCESSOR, {
      numberOfInputs: INPUTS.length,
      outputChannelCount: [2],
      channelCountMode: "clamped-max",
    });
    node.onprocessorerror = this.#handlers.failed;
    node.port.onmessage = ({ data }: MessageEvent<FromWorklet>) => this.#receive(data);
    node.connect(this.output.node);
    for (const [input, source] of this.#sources) source.connect(node, 0, INPUTS.indexOf(input));
    this.#node = node;
    this.#handlers.changed();
  }

  async #load(): Promise<void> {
    let failure: unknown;
    for (const url of workletUrls()) {
      try {
        return await this.#context.audioWorklet.addModule(url);
      } catch (error) {
        failure = error;
      }
    }
    throw failure;
  }

  #receive(message: FromWorklet): void {
    if (this.#closed) return;
    if ("counters" in message) return this.#handlers.counted(message.counters);
    const age = this.#context.currentTime - message.number / FRAMES_PER_SECOND;
    if (age <= MAX_CAPTURE_AGE) this.#handlers.captured(message, this.#context.sampleRate);
  }
}
