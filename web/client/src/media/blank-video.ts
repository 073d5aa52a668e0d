import { sleep } from "../core/sleep.js";
import { firefoxVersion } from "./encodings.js";

/** Milliseconds allowed for the black frame to reach the sender, which no event reports. */
const ARRIVAL = 250;

/**
 * A black track that overwrites a sender's last frame. Firefox retains that frame when the track is removed, and sends
 * it again once a layer is active, until the next track has a frame (`VideoFrameConverter.h`).
 */
export class BlankVideo {
  readonly track: MediaStreamTrack;
  readonly #previous: MediaStreamTrack;
  readonly #arrived = sleep(ARRIVAL);

  /** Returns the track to follow `previous`, or undefined where the browser needs none or cannot make one. */
  static after(previous: MediaStreamTrack): BlankVideo | undefined {
    if (firefoxVersion() === undefined) return undefined;
    try {
      const canvas = Object.assign(document.createElement("canvas"), { width: 640, height: 360 });
      // Firefox captures only a canvas that has a context.
      const context = canvas.getContext("2d", { alpha: false });
      const [track] = canvas.captureStream().getVideoTracks();
      context?.fillRect(0, 0, canvas.width, canvas.height);
      return track && new BlankVideo(track, previous);
    } catch {
      return undefined;
    }
  }

  private constructor(track: MediaStreamTrack, previous: MediaStreamTrack) {
    this.track = track;
    this.#previous = previous;
  }

  /** Resolves once `next` can be sent without revealing a frame of another track. */
  async readyFor(next: MediaStreamTrack): Promise<void> {
    if (next !== this.#previous) await this.#arrived;
  }
}
