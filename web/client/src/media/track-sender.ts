import type { Source } from "../core/protocol.js";

/** A sending m-line whose track is replaced without renegotiation. */
export class TrackSender {
  readonly source: Source;
  readonly transceiver: RTCRtpTransceiver;
  readonly #tune: ((sender: RTCRtpSender, track: MediaStreamTrack) => Promise<void>) | undefined;
  #track: MediaStreamTrack | null = null;
  #replacing: Promise<void> | undefined;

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

  async #replace(): Promise<void> {
    const { sender } = this.transceiver;
    // Before the answer no media flows, and the simulcast layers that `tune` needs are not final.
    while (this.accepted && sender.track !== this.#track) {
      const track = this.#track;
      try {
        if (track) await this.#tune?.(sender, track);
        if (track === this.#track) await sender.replaceTrack(track);
      } catch (error) {
        // The connection closed in the meantime.
        if ((error as Error).name !== "InvalidStateError") throw error;
        return;
      }
    }
  }
}
