/** The messages between the page and the audio worklet. */
import type { Frame } from "./playout/audio.js";
import type { PlayoutCounters } from "./playout/jitter-buffer.js";
import type { Gains } from "./playout/mixer.js";

export const PROCESSOR = "hubbub-websocket-voice";
export const FRAMES_PER_SECOND = 50;
/** What the worklet's inputs carry. */
export const INPUTS = ["microphone", "screen_audio"] as const;
export type Input = (typeof INPUTS)[number];

export type ToWorklet = { readonly mid: string } & ({ readonly frame: Frame } | { readonly gains: Gains });

/** One frame of an input. */
export interface Captured {
  readonly input: Input;
  /** Counts frames since the context began, with or without input. */
  readonly number: number;
  readonly channels: number;
  /** One channel after the other. */
  readonly samples: Float32Array<ArrayBuffer>;
}

export type FromWorklet = Captured | { readonly counters: PlayoutCounters };
