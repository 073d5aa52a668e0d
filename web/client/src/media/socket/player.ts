import type { Player } from "../transport/connection.js";
import { GESTURES, levelOf, routeTo, type Listening } from "../transport/listening.js";
import { Graph, type GraphHandlers } from "./graph.js";
import type { Frame } from "./playout/audio.js";
import type { Gains } from "./playout/mixer.js";
import { INPUTS, type Input } from "./worklet-messages.js";

/** Milliseconds after which a context that has not started counts as blocked. Starting is asynchronous. */
const START_TIMEOUT = 1_000;

export type PlayerHandlers = Omit<GraphHandlers, "changed"> & { blockedChanged: () => void };

/** Plays decoded slots and captures the tracks to send, both through one `Graph`. */
export class SocketPlayer implements Player {
  readonly #listening: Listening;
  readonly #handlers: PlayerHandlers;
  readonly #volumes = new Map<string, { volume: number; pan: number }>();
  readonly #tracks = new Map<Input, MediaStreamTrack | null>();
  readonly #closed = new AbortController();
  #graph: Graph;
  #startTimer: ReturnType<typeof setTimeout> | undefined;
  #audible = false;

  constructor(mids: Iterable<string>, listening: Listening, handlers: PlayerHandlers) {
    this.#listening = listening;
    this.#handlers = handlers;
    for (const mid of mids) this.#volumes.set(mid, { volume: 1, pan: 0 });
    this.#graph = this.#open();
    const onGesture = () => {
      this.resume();
      this.applySpeaker().catch(() => undefined);
    };
    for (const type of GESTURES)
      document.addEventListener(type, onGesture, { capture: true, signal: this.#closed.signal });
  }

  get blocked(): boolean {
    return this.#audible && this.#startTimer === undefined && !this.#graph.running;
  }

  /** Whether frames would be played now. */
  get running(): boolean {
    return this.#graph.running;
  }

  play(mid: string, frame: Frame): void {
    this.#graph.post({ mid, frame }, [...new Set([frame.left.buffer, frame.right.buffer])]);
  }

  capture(input: Input, track: MediaStreamTrack | null): void {
    if (this.#closed.signal.aborted) return;
    this.#tracks.set(input, track);
    this.#graph.setTrack(input, track);
    // Browsers let a page that captures play.
    if (track) this.resume();
  }

  start(): void {
    this.#audible = true;
    this.apply();
    this.resume();
  }

  setVolume(mid: string, volume: number, pan = 0): void {
    const before = this.#volumes.get(mid);
    if (!before || (before.volume === volume && before.pan === pan)) return;
    this.#volumes.set(mid, { volume, pan });
    this.apply();
  }

  apply(): void {
    for (const [mid, { volume, pan }] of this.#volumes) {
      const level = this.#audible ? levelOf(this.#listening, volume) : 0;
      this.#graph.post({ mid, gains: gainsOf(level, pan) });
    }
  }

  async applySpeaker(): Promise<void> {
    await routeTo(this.#graph.output, this.#listening.speaker);
  }

  reopen(): void {
    this.#graph.close();
    this.#graph = this.#open();
    for (const input of INPUTS) this.#graph.setTrack(input, this.#tracks.get(input) ?? null);
  }

  resume(): void {
    this.#graph.resume();
    this.#handlers.blockedChanged();
  }

  close(): void {
    if (this.#closed.signal.aborted) return;
    this.#closed.abort();
    clearTimeout(this.#startTimer);
    this.#graph.close();
  }

  #open(): Graph {
    const { speaker } = this.#listening;
    const changed = () => {
      this.apply();
      this.#handlers.blockedChanged();
    };
    clearTimeout(this.#startTimer);
    this.#startTimer = setTimeout(() => {
      this.#startTimer = undefined;
      changed();
    }, START_TIMEOUT);
    const graph = new Graph(speaker, { ...this.#handlers, changed });
    // Falls back to the default output if the device was unplugged.
    if (speaker) routeTo(graph.output, speaker).catch(() => undefined);
    return graph;
  }
}

/** Equal-power panning, as loud as the center on both channels. */
function gainsOf(level: number, pan: number): Gains {
  if (pan === 0) return [level, level];
  const angle = ((pan + 1) * Math.PI) / 4;
  return [level * Math.SQRT2 * Math.cos(angle), level * Math.SQRT2 * Math.sin(angle)];
}
