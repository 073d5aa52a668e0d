import type { Upload } from "@hubbub/client";

const maxEntries = 60;

/** Object URLs of the media that this page recently sent, so that it need not be downloaded again. */
export class SentMediaCache {
  #known: readonly { upload: Upload; url: string }[] = [];

  add(upload: Upload, url: string): void {
    this.#known = [...this.#known, { upload, url }];
    for (const { url: old } of this.#known.slice(0, -maxEntries)) URL.revokeObjectURL(old);
    this.#known = this.#known.slice(-maxEntries);
  }

  /** Looks up by upload or by file id. */
  of(what: Upload | string): string | undefined {
    return this.#known.find(
      ({ upload }) => upload === what || (typeof what === "string" && what !== "" && upload.file.id === what),
    )?.url;
  }
}
