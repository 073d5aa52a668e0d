import { onTrackLost } from "@hubbub/client";

/** Why a capture device is unavailable. Each value has a help text. */
export type CaptureError = "insecure" | "unsupported" | "denied" | "none" | "busy" | "failed";

interface Opening {
  readonly key: string;
  readonly result: Promise<MediaStreamTrack | null>;
}

/**
 * Owns the page's single capture device of one kind, across lobby, calls and rooms. Nothing else opens devices, and the
 * client never replaces a track that it was given.
 */
export abstract class Capture {
  /** The track to publish and preview: the device track or its processed version. */
  track = $state.raw<MediaStreamTrack | null>(null);
  /** The unprocessed device track. */
  device = $state.raw<MediaStreamTrack | null>(null);
  error = $state<CaptureError | null>(null);
  opening = $state(false);
  /** The track is muted by the browser, the OS or a hardware switch. */
  silenced = $state(false);
  /** Called when the track is replaced. Consumers must switch to the new one. */
  onreplaced: (track: MediaStreamTrack) => void = () => {};
  /**
   * If set, a device that has ended is not reported as lost. This is called instead, and must lead to `open` or
   * `giveUp`.
   */
  onended: (() => void) | undefined;
  /** The device has ended, and `track` is a silent stand-in until it is replaced. */
  interrupted = false;
  readonly #kind: "microphone" | "camera";
  readonly #preferred: Record<"microphone" | "camera", string>;
  #pending: Opening | undefined;
  #unwatch: () => void = () => {};

  /** `preferred` holds the chosen device id per kind; empty means the system default. */
  constructor(kind: "microphone" | "camera", preferred: Record<"microphone" | "camera", string>) {
    this.#kind = kind;
    this.#preferred = preferred;
  }

  /** Identifies the constraints other than the device id. */
  protected get constraintsKey(): string {
    return "";
  }

  /** Acquires a device. An empty id means the default. */
  protected abstract acquire(deviceId: string): Promise<MediaStreamTrack>;

  /**
   * Opens the preferred device, or the default if that is gone. Resolves to null on failure (with `error` set) or if
   * closed meanwhile. Of concurrent requests, the latest wins.
   */
  open(): Promise<MediaStreamTrack | null> {
    const deviceId = this.#preferred[this.#kind];
    return this.request(deviceId + this.constraintsKey, async () => {
      try {
        return await this.acquire(deviceId);
      } catch (error) {
        if (deviceId === "" || toCaptureError(error) !== "none") throw error;
        return this.acquire("");
      }
    });
  }

  /** Opens a device and saves it as the preferred one. */
  choose(deviceId: string): Promise<MediaStreamTrack | null> {
    this.#preferred[this.#kind] = deviceId;
    return this.open();
  }

  /** Returns the current track, opening the device if needed. */
  async ready(): Promise<MediaStreamTrack | null> {
    return this.track && !this.interrupted ? this.track : this.open();
  }

  /** Reopens a muted device. Call only on user request, since the user may have muted it. */
  async reopen(): Promise<void> {
    if (this.device) await this.#reacquire(this.device);
  }

  close(): void {
    this.#settle();
    this.setTrack(null);
    this.error = null;
  }

  /** Handles a device that was unplugged or revoked. */
  lost(error: CaptureError): void {
    this.setTrack(null);
    this.error = error;
  }

  /** Like `lost`, for a track whose consumers have seen no `ended` event. */
  giveUp(error: CaptureError): void {
    const { track } = this;
    this.setTrack(null);
    track?.dispatchEvent(new Event("ended"));
    this.error = error;
  }

  /** Like `open`. Concurrent requests with the same `key` share one permission prompt. */
  protected request(key: string, acquire: () => Promise<MediaStreamTrack>): Promise<MediaStreamTrack | null> {
    if (this.#pending?.key === key) return this.#pending.result;
    const opening: Opening = {
      key,
      result: acquire().then(
        (track) => {
          if (this.#pending !== opening) {
            track.stop();
            return this.#newest();
          }
          this.#settle();
          const replaces = this.track !== null; // which stops, although a room may be sending it
          this.setTrack(track);
          this.error = null;
          if (replaces) this.onreplaced(track);
          return track;
        },
        (error: unknown) => {
          if (this.#pending !== opening) return this.#newest();
          this.#settle();
          this.error = toCaptureError(error);
          if (this.interrupted || this.device?.readyState === "ended") this.giveUp(this.error);
          return null;
        },
      ),
    };
    this.#pending = opening;
    this.opening = true;
    return opening.result;
  }

  protected setTrack(track: MediaStreamTrack | null): void {
    const before = this.device;
    this.device = this.track = track;
    this.#unwatch();
    this.silenced = this.interrupted = false;
    this.#unwatch = track
      ? onTrackLost(
          track,
          (how) => (how === "ended" ? this.#onEnded() : void this.#reacquire(track)),
          (muted) => (this.silenced = muted),
        )
      : () => {};
    if (before !== track) before?.stop();
  }

  /**
   * A room mutes the user when its track ends. It gets a stand-in before it sees the event, so that a replacement
   * leaves the mute state alone. WebKit also ends a track while it opens the next (`UserMediaCaptureManagerProxy`).
   */
  #onEnded(): void {
    if (!this.#pending && !this.onended) return this.lost("none");
    this.interrupted = true;
    this.track = this.track!.clone();
    this.track.stop();
    this.onreplaced(this.track);
    if (!this.#pending) this.onended?.();
  }

  /** Reacquires the same device, without falling back to the default. */
  async #reacquire(silenced: MediaStreamTrack): Promise<void> {
    const { deviceId = "" } = silenced.getSettings();
    await this.request(deviceId + this.constraintsKey, () => this.acquire(deviceId));
  }

  #newest(): Promise<MediaStreamTrack | null> | MediaStreamTrack | null {
    return this.#pending?.result ?? this.track;
  }

  #settle(): void {
    this.#pending = undefined;
    this.opening = false;
  }
}

/** What an error of the client's `acquire…` functions means to a person. */
export function toCaptureError(error: unknown): CaptureError {
  if (!window.isSecureContext) return "insecure";
  if (!navigator.mediaDevices) return "unsupported";
  switch ((error as { reason?: unknown }).reason) {
    case "missing":
      return "none";
    case "denied":
      return "denied";
    case "busy":
      return "busy";
    case "insecure":
      return "insecure";
    default:
      return "failed";
  }
}
