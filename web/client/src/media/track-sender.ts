import type { Source } from "../core/protocol.js";

/** A sending m-line whose track is replaced without renegotiation. */
export class TrackSender {
  readonly source: Source;
  readonly transceiver: RTCRtpTransceiver;
  readonly #tune: ((sender: RTCRtpSender, track: MediaStreamTrack) => Promise<void>) | undefined;
  #track: MediaStreamTrack | null = null;
  #replacing: Promise<void> | undefined;
  /** The encoder must be tuned again, although the track is the same. */
  #stale = false;
  /** The track's size when it was last tuned. */
  #tunedSize = "";

  /** `tune` configures the encoder for a track before it is sent. */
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
   * frames. The last of concurrent calls wins. Has no effect until `accepted`.
   */
  send(track: MediaStreamTrack | null): Promise<void> {
    this.#track = track;
    this.#replacing ??= this.#replace().finally(() => (this.#replacing = undefined));
    return this.#replacing;
  }

  /** Tunes the encoder again, after any change in progress. Errors are ignored: the next track is tuned anyway. */
  retune(): void {
    this.#stale = true;
    // A change in progress may be past its last check, so the second call makes sure.
    const send = () => this.send(this.#track);
    send()
      .then(send)
      .catch(() => undefined);
  }

  /** Tunes the encoder again if the track's size has changed, which fires no event. */
  followSize(): void {
    if (this.#tune && this.#track && sizeOf(this.#track) !== this.#tunedSize) this.retune();
  }

  get #outdated(): boolean {
    // Before the answer no media flows, and the simulcast layers that `tune` needs are not final.
    return this.accepted && (this.#stale || this.transceiver.sender.track !== this.#track);
  }

  async #replace(): Promise<void> {
    const { sender } = this.transceiver;
    while (this.#outdated) {
      const track = this.#track;
      this.#stale = false;
      try {
        if (track && this.#tune) this.#tunedSize = sizeOf(track);
        if (track) await this.#tune?.(sender, track);
        if (track === this.#track && track !== sender.track) await sender.replaceTrack(track);
      } catch (error) {
        // The connection closed in the meantime.
        if ((error as Error).name !== "InvalidStateError") throw error;
        return;
      }
    }
  }
}

function sizeOf(track: MediaStreamTrack): string {
  const { width, height } = track.getSettings();
  return `${width}x${height}`;
}
