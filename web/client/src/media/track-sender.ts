import type { Source } from "../core/protocol.js";
import { BlankVideo } from "./blank-video.js";
import { deactivate } from "./encodings.js";

/** A sending m-line whose track is replaced without renegotiation. */
export class TrackSender {
  readonly source: Source;
  readonly transceiver: RTCRtpTransceiver;
  readonly #tune: ((sender: RTCRtpSender, track: MediaStreamTrack) => Promise<void>) | undefined;
  #track: MediaStreamTrack | null = null;
  #replacing: Promise<void> | undefined;
  /** The encoder must be tuned again, although the track is the same. */
  #stale = false;
  /** The track's size when it was last tuned. Undefined until the first video track. */
  #tunedSize: string | undefined;
  /** Takes the place of a missing video track, in browsers that need it. */
  #blank: BlankVideo | undefined;
  /** Errors are ignored: the next track is tuned anyway. */
  readonly #update = () => void this.send(this.#track).catch(() => undefined);

  /** `tune` is for video only. It configures the encoder for a track before it is sent, and activates its layers. */
  constructor(
    source: Source,
    transceiver: RTCRtpTransceiver,
    tune?: (sender: RTCRtpSender, track: MediaStreamTrack) => Promise<void>,
  ) {
    this.source = source;
    this.transceiver = transceiver;
    this.#tune = tune;
  }

  /** Whether the server accepted the m-line. False before the answer. */
  get accepted(): boolean {
    return this.transceiver.currentDirection === "sendonly";
  }

  /**
   * Replaces the track without renegotiation. Null stops packets, whereas a disabled track would send silence or black
   * frames. So does a video track that ends. The last of concurrent calls wins. Has no effect until `accepted`.
   */
  send(track: MediaStreamTrack | null): Promise<void> {
    if (this.#tune && track !== this.#track) {
      this.#track?.removeEventListener("ended", this.#update);
      track?.addEventListener("ended", this.#update);
    }
    this.#track = track;
    if (this.#outdated) this.#replacing ??= this.#replace();
    return this.#replacing ?? Promise.resolve();
  }

  /** Tunes the encoder again, after any change in progress. Without a track, its layers stay inactive. */
  retune(): void {
    if (this.#tunedSize === undefined) return;
    this.#stale = true;
    this.#update();
  }

  /** Follows the changes of a video track that fire no event: another size, and `stop()`. */
  followTrack(): void {
    const track = this.#wanted;
    if (track && sizeOf(track) !== this.#tunedSize) this.retune();
    else if (this.#tune) this.#update();
  }

  get #wanted(): MediaStreamTrack | null {
    return this.#tune && this.#track?.readyState === "ended" ? null : this.#track;
  }

  get #outdated(): boolean {
    const sent = this.#blank ? null : this.transceiver.sender.track;
    // Before the answer no media flows, and the simulcast layers that `tune` needs are not final.
    return this.accepted && (this.#stale || sent !== this.#wanted);
  }

  async #replace(): Promise<void> {
    try {
      do {
        const track = this.#wanted;
        this.#stale = false;
        await (track ? this.#start(track) : this.#stop());
        if (track !== this.#wanted) this.#stale = true;
      } while (this.#outdated);
    } catch (error) {
      // The connection closed in the meantime.
      if ((error as Error).name !== "InvalidStateError") throw error;
    } finally {
      this.#replacing = undefined;
    }
  }

  async #start(track: MediaStreamTrack): Promise<void> {
    const { sender } = this.transceiver;
    if (this.#blank) {
      await this.#blank.readyFor(track);
      if (track !== this.#wanted) return;
      // Before the layers are activated, so that black is sent only if the track has no frame yet.
      await sender.replaceTrack(track);
      this.#blank.track.stop();
      this.#blank = undefined;
    }
    if (this.#tune) {
      this.#tunedSize = sizeOf(track);
      await this.#tune(sender, track);
    }
    if (track === this.#wanted && track !== sender.track) await sender.replaceTrack(track);
  }

  /** Firefox repeats the last video frame of a sender without a track for as long as a layer is active. */
  async #stop(): Promise<void> {
    const { sender } = this.transceiver;
    const last = this.#blank ? null : sender.track;
    if (last && this.#tune) this.#blank = BlankVideo.after(last);
    await Promise.all([last && sender.replaceTrack(this.#blank?.track ?? null), this.#tune && deactivate(sender)]);
  }
}

function sizeOf(track: MediaStreamTrack): string {
  const { width, height } = track.getSettings();
  return `${width}x${height}`;
}
