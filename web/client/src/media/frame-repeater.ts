/** Milliseconds without a frame until the last one is repeated. The server ends a video after 3 s. */
const REPEAT_AFTER = 500;

/** Chromium's main-thread form of "MediaStreamTrack Insertable Media Processing using Streams". */
interface InsertableStreams {
  MediaStreamTrackProcessor?: new (init: { track: MediaStreamTrack }) => { readable: ReadableStream<VideoFrame> };
  MediaStreamTrackGenerator?: new (init: {
    kind: "video";
  }) => MediaStreamTrack & { writable: WritableStream<VideoFrame> };
}

/**
 * Forwards a video track, and repeats its last frame while the source is idle. Chromium encodes a
 * canvas only when it is drawn on, so an idle one cannot even produce the key frame that a new viewer
 * needs. Firefox repeats frames itself (`VideoFrameConverter.h`).
 */
export class FrameRepeater {
  /** To be sent in place of the source. */
  readonly track: MediaStreamTrack;
  readonly #source: MediaStreamTrack;
  readonly #reader: ReadableStreamDefaultReader<VideoFrame>;
  readonly #writer: WritableStreamDefaultWriter<VideoFrame>;
  #last: VideoFrame | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #closed = false;

  /** Undefined where the browser lacks the API, or the source has ended. */
  static of(source: MediaStreamTrack): FrameRepeater | undefined {
    const { MediaStreamTrackProcessor: Processor, MediaStreamTrackGenerator: Generator } =
      globalThis as InsertableStreams;
    if (!Processor || !Generator || source.readyState === "ended") return undefined;
    return new FrameRepeater(source, new Processor({ track: source }).readable, new Generator({ kind: "video" }));
  }

  private constructor(
    source: MediaStreamTrack,
    frames: ReadableStream<VideoFrame>,
    track: MediaStreamTrack & { writable: WritableStream<VideoFrame> },
  ) {
    this.track = track;
    track.contentHint = source.contentHint;
    this.#source = source;
    this.#reader = frames.getReader();
    this.#writer = track.writable.getWriter();
    void this.#forward();
  }

  /** Leaves the source running. */
  close(): void {
    this.#closed = true;
    clearTimeout(this.#timer);
    this.#reader.cancel().catch(() => undefined);
    this.#last?.close();
    this.#last = undefined;
    this.track.stop();
  }

  async #forward(): Promise<void> {
    for (;;) {
      const frame = (await this.#reader.read().catch(() => undefined))?.value;
      if (!frame) return clearTimeout(this.#timer);
      if (this.#closed) return frame.close();
      this.#last?.close();
      this.#last = frame;
      this.#send(frame);
    }
  }

  #send(frame: VideoFrame): void {
    // A disabled source must show black, not its last frame.
    this.track.enabled = this.#source.enabled;
    // Encoders drop frames whose timestamp does not advance.
    const copy = new VideoFrame(frame, { timestamp: Math.round(performance.now() * 1_000) });
    this.#writer.write(copy).catch(() => copy.close());
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#send(frame), REPEAT_AFTER);
  }
}
