import { framePipeline } from "./frames";
import { graphPipeline } from "./graph";
import { monitor, type Pipeline } from "./monitor";

/** Milliseconds for loading the model and its worklets. */
const LOAD_TIMEOUT = 30_000;

/** Neural noise suppression for a microphone track. */
export class NoiseFilter {
  /** The denoised track. It ends when the input does. */
  readonly track: MediaStreamTrack;
  readonly #input: MediaStreamTrack;
  readonly #pipeline: Pipeline;
  #stopMonitor: (() => void) | undefined;
  #closed = false;

  /**
   * Resolves once the filter has produced audio. Rejects if `signal` aborts first or the filter cannot run: the model
   * fails to load or stays silent, AudioWorklet is missing, or Firefox has a microphone with another sample rate
   * (bugzilla.mozilla.org/1674892). `failed` is called if it stops later, and the caller should then fall back to the
   * raw track.
   */
  static async start(input: MediaStreamTrack, failed: () => void, signal?: AbortSignal): Promise<NoiseFilter> {
    signal?.throwIfAborted();
    const filter = new NoiseFilter(input);
    let running = false;
    let timer: ReturnType<typeof setTimeout> | undefined;
    try {
      await new Promise<void>((resolve, reject) => {
        const fail = () => (running ? failed() : reject(new Error("the noise filter produces no audio")));
        timer = setTimeout(reject, LOAD_TIMEOUT, new Error("loading the noise filter timed out"));
        signal?.addEventListener("abort", () => reject(new Error("the noise filter is no longer needed")));
        filter.#connect(resolve, fail).then(() => clearTimeout(timer), reject);
      });
    } catch (error) {
      clearTimeout(timer);
      filter.close();
      throw error;
    }
    running = true;
    return filter;
  }

  private constructor(input: MediaStreamTrack) {
    this.#input = input;
    this.#pipeline = framePipeline(input) ?? graphPipeline(input);
    this.track = this.#pipeline.track;
    this.track.contentHint = "speech";
    input.addEventListener("ended", this.#ended);
  }

  close(): void {
    this.#closed = true;
    this.#stopMonitor?.();
    this.#input.removeEventListener("ended", this.#ended);
    this.#pipeline.close();
    this.track.stop();
  }

  async #connect(started: () => void, failed: () => void): Promise<void> {
    await this.#pipeline.connect(failed);
    if (!this.#closed) this.#stopMonitor = monitor(this.#input, this.#pipeline, { started, failed });
  }

  /** The output never ends on its own, so forward the input's `ended` event. */
  readonly #ended = (): void => {
    this.track.stop();
    this.track.dispatchEvent(new Event("ended"));
  };
}
