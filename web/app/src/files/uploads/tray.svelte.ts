import type { Files, HubbubError, PostFile, Upload, UploadOptions } from "@hubbub/client";
import { measure } from "./measure";
import type { SentMediaCache } from "./sent-media-cache";

export const maxFilesPerMessage = 10;
/** The server keeps at most 100 unattached files per user. */
export const maxPendingFiles = 50;

/** Why an upload was rejected. */
export type UploadError =
  | "too_large"
  | "proxy_limit"
  | "too_many_pixels"
  | "unreadable"
  | "uncleaned"
  | "full"
  | "server_full"
  | "unreachable"
  | "failed";

/** An unsent voice message. */
export interface Recorded {
  readonly blob: Blob;
  readonly url: string;
  /** Milliseconds. */
  readonly duration: number;
  readonly waveform: Uint8Array;
}

export type Uploader = Pick<Files, "most" | "upload" | "uploaded">;

/** A pending attachment. */
export class Attachment {
  readonly name: string;
  readonly size: number;
  readonly kind: "image" | "video" | "file";
  /** Object URL for the preview. */
  readonly url: string;
  /** Null if the file was rejected before uploading. */
  readonly upload: Upload | null;
  state = $state<Upload["state"]>("waiting");
  progress = $state(0);
  error = $state<UploadError | null>(null);
  /** Whether the browser can preview it. */
  previewable = $state(false);

  /** Takes a new file, or one that a previous page already uploaded. */
  constructor(file: File | PostFile, files: Uploader) {
    this.name = file.name;
    this.size = file.size;
    if (!(file instanceof File)) {
      this.kind = "file";
      this.url = "";
      this.upload = files.uploaded(file);
      this.state = "done";
      return;
    }
    this.kind = file.type.startsWith("image/") ? "image" : file.type.startsWith("video/") ? "video" : "file";
    this.url = this.kind === "file" ? "" : URL.createObjectURL(file);
    if (file.size > (files.most ?? 0)) {
      this.upload = null;
      this.state = "failed";
      this.error = "too_large";
    } else {
      this.upload = files.upload(file);
      this.upload.on("change", () => this.#follow());
    }
    if (this.url) void this.#measure(file.type);
  }

  retry(): void {
    this.upload?.retry();
  }

  async #measure(type: string): Promise<void> {
    const size = await measure(this.url, type);
    this.previewable = size !== undefined;
    if (size) this.upload?.measured(size.width, size.height);
  }

  #follow(): void {
    const { state, progress, error } = this.upload!;
    this.state = state;
    this.progress = progress;
    this.error = state === "failed" && error ? toUploadError(error) : null;
  }
}

/** The pending attachments of one conversation or private message. They survive navigation. */
export class Tray {
  items = $state.raw<readonly Attachment[]>([]);
  recorded = $state.raw<Recorded | null>(null);
  readonly #own: SentMediaCache;

  /** `restored` holds the items saved by a previous page. */
  constructor(own: SentMediaCache, restored: readonly Attachment[] = []) {
    this.#own = own;
    this.items = restored;
  }

  get isEmpty(): boolean {
    return this.items.length === 0 && this.recorded === null;
  }

  /** The completed uploads. */
  get uploaded(): readonly PostFile[] {
    return this.items.flatMap(({ state, upload }) => (state === "done" && upload ? [upload.file] : []));
  }

  /**
   * The items that have not been rejected. Not `$derived`, which would belong to the first composer to use the tray and
   * freeze when it is destroyed (https://svelte.dev/docs/svelte/runtime-warnings, derived_inert).
   */
  get ready(): readonly Attachment[] {
    return this.items.filter(({ error: refusal }) => refusal === null);
  }

  /** The attachments of the next message. */
  get next(): readonly Attachment[] {
    return this.ready.slice(0, maxFilesPerMessage);
  }

  /** Starts uploading. Returns how many files were dropped because the tray is full. */
  add(chosen: readonly File[], files: Uploader): number {
    const free = Math.max(0, maxPendingFiles - this.items.length);
    this.items = [...this.items, ...chosen.slice(0, free).map((file) => new Attachment(file, files))];
    return Math.max(0, chosen.length - free);
  }

  /** Moves the contents of `other` here. Its voice message stays if this tray has one. */
  takeOver(other: Tray): void {
    if (other.items.length > 0) [this.items, other.items] = [[...this.items, ...other.items], []];
    if (other.recorded && !this.recorded) [this.recorded, other.recorded] = [other.recorded, null];
  }

  remove(item: Attachment): void {
    item.upload?.cancel();
    if (item.url) URL.revokeObjectURL(item.url);
    this.items = this.items.filter((other) => other !== item);
  }

  /** Removes and returns the next message's attachments. Excess and rejected items stay. */
  take(): Upload[] {
    const taken = this.next;
    this.items = this.items.filter((item) => !taken.includes(item));
    return taken.map(({ upload, url, previewable: seen }) => {
      if (url && seen) this.#own.add(upload!, url);
      return upload!;
    });
  }

  /** Starts uploading the recorded voice message. */
  takeRecorded(files: Pick<Files, "upload">): Upload | undefined {
    const { recorded } = this;
    if (!recorded) return undefined;
    const { blob, url, duration, waveform } = recorded;
    const options: UploadOptions = { name: `voice.${blob.type.includes("mp4") ? "m4a" : "webm"}`, duration, waveform };
    const upload = files.upload(blob, options);
    this.#own.add(upload, url);
    this.recorded = null;
    return upload;
  }

  discardRecorded(): void {
    if (this.recorded) URL.revokeObjectURL(this.recorded.url);
    this.recorded = null;
  }
}

export function toUploadError({ code, reason, data }: Pick<HubbubError, "code" | "reason" | "data">): UploadError {
  if (code === 507) return data["serverFull"] ? "server_full" : "full";
  if (reason === "unreadable") return "unreadable";
  // The byte size was checked before uploading, so our 413 means too many pixels. A proxy's has no such reason.
  if (code === 413) return reason === "too_large" ? "too_many_pixels" : "proxy_limit";
  if (code === 415) return "uncleaned";
  return code === 0 ? "unreachable" : "failed";
}
