import type { PostFile, TranscriptLine, Upload } from "@hubbub/client";
import { Player, type AudioItem } from "../../audio/player.svelte";
import type { Entry } from "../../text/timeline";
import type { SentMediaCache } from "../../files/uploads/sent-media-cache";
import type { VoiceClient } from "../app/voice-client";

/** An image and its message. */
export interface MessageImage {
  readonly file: PostFile;
  readonly entry: Entry;
}

/** URLs and playback for a conversation's attachments. */
export class ChatFiles {
  readonly player = new Player();
  /** Whether the browser is authorized to fetch files. */
  #allowed = $state(false);
  #stop: (() => void) | undefined;
  readonly #client: VoiceClient;
  readonly #own: SentMediaCache;
  readonly #entries: () => readonly Entry[];

  constructor(client: VoiceClient, own: SentMediaCache, entries: () => readonly Entry[]) {
    this.#client = client;
    this.#own = own;
    this.#entries = entries;
    this.player.next = (ended) => this.#after(ended);
  }

  /** Returns a file's URL, or "" until the browser is authorized. The user's own uploads are served from memory. */
  url(file: PostFile, as?: "preview" | "download", upload?: Upload): string {
    const own = as === "download" ? undefined : this.#own.of(upload ?? file.id);
    if (own !== undefined) return own;
    if (file.id === "" || upload) return "";
    if (!this.#stop) this.#follow();
    return this.#allowed ? this.#client.files.address(file.id, as) : "";
  }

  /** Returns the download URL of one speaker's track in a recording. */
  speakerUrl(file: PostFile, speaker: number): string {
    return this.url(file) && this.#client.files.soundOf(file.id, speaker, "download");
  }

  /** Returns the download URL of a recording as one mixed file, or "" until access is granted. */
  mixUrl(file: PostFile): string {
    return this.url(file) && this.#client.files.mixOf(file.id);
  }

  /** Returns each speaker's speech intervals and track URL for a recording. */
  async recordingTracks(file: PostFile): Promise<{ turns: [from: number, to: number][][]; urls: string[] }> {
    const turns = await this.#client.files.turnsOf(file.id);
    return { turns, urls: turns.map((_, speaker) => this.#client.files.soundOf(file.id, speaker)) };
  }

  transcriptOf(file: PostFile): Promise<readonly TranscriptLine[]> {
    return this.#client.files.transcriptOf(file.id);
  }

  /** Returns the download URL of a recording's transcript, or "" until access is granted. */
  transcriptUrl(file: PostFile, format: "vtt" | "txt"): string {
    return this.url(file) && this.#client.files.transcriptAddress(file.id, format);
  }

  /** Renews the authorization after a failed fetch. */
  async reauthorize(): Promise<void> {
    await this.#client.files.allow(true).catch(() => {}); // offline; the user can retry
  }

  /** The images of all loaded messages, in order. */
  images(): MessageImage[] {
    return this.#entries().flatMap((entry) =>
      entry.deleted || entry.uploads ? [] : (entry.files ?? []).filter(isInlineImage).map((file) => ({ file, entry })),
    );
  }

  audioOf(file: PostFile, upload?: Upload): AudioItem {
    return {
      key: file.id,
      url: this.url(file, undefined, upload),
      ...(file.duration !== undefined && { duration: file.duration }),
    };
  }

  close(): void {
    this.player.stop();
    this.#stop?.();
    this.#stop = undefined;
  }

  /** A guest's file authorization expires with each connection. */
  #follow(): void {
    const allow = async () => {
      await this.#client.files.allow().then(
        () => (this.#allowed = true),
        () => {},
      );
    };
    this.#stop = this.#client.on("state", (state) => state === "connected" && void allow());
    void allow();
  }

  /** Voice messages play consecutively. */
  #after(ended: AudioItem): AudioItem | undefined {
    const voices = this.#entries().flatMap(({ deleted, files = [] }) =>
      deleted ? [] : files.filter(({ kind }) => kind === "voice"),
    );
    const at = voices.findIndex(({ id }) => id === ended.key);
    const next = at < 0 ? undefined : voices[at + 1];
    return next && this.audioOf(next);
  }
}

/** Whether the file can be shown inline: an image of known size, so loading it causes no layout shift. */
export function isInlineImage({ kind, width, height }: PostFile): boolean {
  return kind === "image" && Boolean(width) && Boolean(height);
}
