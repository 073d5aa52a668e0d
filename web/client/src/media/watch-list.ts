import { toHubbubError } from "../core/errors.js";
import type { VideoSource } from "./remote-video.js";

/** An entry of `Room.watch`. */
export interface WatchedVideo {
  /** The participant's id. They need not have this video, or be in the room. */
  readonly participant: string;
  readonly source: VideoSource;
  /** The displayed height in device pixels. The server sends the smallest layer that covers it. Default: no limit. */
  readonly maxHeight?: number;
}

export interface WatchListHandlers {
  /** Calls `watch` on the current or next link. */
  send: (params: { videos?: WatchedVideo[]; mutedScreens?: string[] }) => Promise<unknown>;
  /** The node predates `watch` and `layers`. */
  unsupported: () => void;
}

/** The server's limit. */
const MAX_ENTRIES = 100;
/** No layer is taller, so a greater height is no limit. */
const MAX_HEIGHT = 4_320;
/** Requests: a burst, then one per interval in milliseconds. The server allows 30, then 5 a second. */
const BURST = 5;
const INTERVAL = 400;
/** Milliseconds until a request is repeated that failed for a passing reason. */
const RETRY_DELAY = 2_000;
/** JSON-RPC 2.0, section 5.1. */
const METHOD_NOT_FOUND = -32601;

/** The videos and screen audio that the user wants. Sends one request at a time, always with the latest lists. */
export class WatchList {
  readonly #handlers: WatchListHandlers;
  /** Null while the server chooses. */
  #videos: WatchedVideo[] | null = null;
  #mutedScreens: string[] = [];
  #used = false;
  /** The server may not have the lists. */
  #dirty = false;
  #sending = false;
  #credits = BURST;
  #refill: ReturnType<typeof setTimeout> | undefined;
  #retry: ReturnType<typeof setTimeout> | undefined;
  #unsupported = false;
  #closed = false;

  constructor(handlers: WatchListHandlers) {
    this.#handlers = handlers;
  }

  /** Whether a list was ever set, so that a node may have an outdated one. */
  get used(): boolean {
    return this.#used;
  }

  includes(participant: string, source: VideoSource): boolean {
    return this.#videos?.some((video) => video.participant === participant && video.source === source) ?? true;
  }

  /** Returns whether the list changed. Throws a `TypeError` for an invalid entry, and then changes nothing. */
  set(videos: readonly WatchedVideo[] | null): boolean {
    const next = videos && normalize(videos);
    if (JSON.stringify(next) === JSON.stringify(this.#videos)) return false;
    this.#videos = next;
    this.#changed();
    return true;
  }

  /** Sets the participants whose screen audio the server should not send. */
  setMutedScreens(participants: readonly string[]): void {
    const next = participants.slice(0, MAX_ENTRIES);
    if (JSON.stringify(next) === JSON.stringify(this.#mutedScreens)) return;
    this.#mutedScreens = next;
    this.#changed();
  }

  /** Sends the list although it has not changed, to a node that may be another. */
  resend(): void {
    this.#unsupported = false;
    this.#dirty = true;
    this.#flush();
  }

  close(): void {
    this.#closed = true;
    clearTimeout(this.#refill);
    clearTimeout(this.#retry);
  }

  #changed(): void {
    this.#used = true;
    this.#dirty = true;
    this.#flush();
  }

  #flush(): void {
    if (!this.#dirty || this.#sending || this.#credits === 0 || this.#unsupported || this.#closed) return;
    this.#dirty = false;
    this.#sending = true;
    this.#credits--;
    this.#refillLater();
    const params = {
      ...(this.#videos && { videos: this.#videos }),
      ...(this.#mutedScreens.length > 0 && { mutedScreens: this.#mutedScreens }),
    };
    this.#handlers.send(params).then(
      () => this.#sent(),
      (cause: unknown) => this.#failed(cause),
    );
  }

  #sent(): void {
    this.#sending = false;
    this.#flush();
  }

  #failed(cause: unknown): void {
    if (this.#closed) return;
    const error = toHubbubError(cause);
    if (error.code === METHOD_NOT_FOUND) {
      this.#unsupported = true;
      this.#handlers.unsupported();
    }
    // An invalid list stays invalid, and `resend` follows a lost connection.
    if (error.reason !== "rate_limited" && error.reason !== "timeout" && error.code < 500) return this.#sent();
    this.#dirty = true;
    this.#retry = setTimeout(() => this.#sent(), error.retryAfter ?? RETRY_DELAY);
  }

  #refillLater(): void {
    this.#refill ??= setTimeout(() => {
      this.#refill = undefined;
      if (++this.#credits < BURST) this.#refillLater();
      this.#flush();
    }, INTERVAL);
  }
}

/** Copies the list into a form that the server accepts. A video that is listed twice keeps its first place. */
function normalize(videos: readonly WatchedVideo[]): WatchedVideo[] {
  const heights = new Map<string, WatchedVideo & { maxHeight: number }>();
  for (const { participant, source, maxHeight = 0 } of videos) {
    if (typeof participant !== "string" || participant === "") throw new TypeError("participant must be an id");
    if (!["camera", "screen"].includes(source)) throw new TypeError('source must be "camera" or "screen"');
    if (!(maxHeight >= 0)) throw new TypeError("maxHeight must be a number of pixels");
    const key = `${source} ${participant}`;
    const height = Math.max(maxHeight === 0 ? Infinity : Math.ceil(maxHeight), heights.get(key)?.maxHeight ?? 0);
    heights.set(key, { participant, source, maxHeight: height });
  }
  return [...heights.values()]
    .slice(0, MAX_ENTRIES)
    .map(({ maxHeight, ...video }) => (maxHeight > MAX_HEIGHT ? video : { ...video, maxHeight }));
}
