import type { PostFile } from "@hubbub/client";
import { tabStorage } from "../../storage/tab";
import { SentMediaCache } from "./sent-media-cache";
import { Attachment, Tray, type Uploader } from "./tray.svelte";

/** The `sessionStorage` entry exists only between unload and the next load. */
const key = "hubbub.files";

interface Saved {
  readonly user: string;
  /** By conversation. */
  readonly files: Readonly<Record<string, readonly PostFile[]>>;
}

/** Pending attachments by conversation. */
export class Trays {
  readonly own = new SentMediaCache();
  readonly #trays = new Map<string, Tray>();
  readonly #saved = take();
  #user = "";

  /** `user` is the uploader's id. Only they can attach the files. */
  of(conversation: string, user: string, files: Uploader): Tray {
    const known = this.#trays.get(conversation);
    if (known) return known;
    this.#user = user;
    const saved = this.#saved?.user === user ? (this.#saved.files[conversation] ?? []) : [];
    const tray = new Tray(
      this.own,
      saved.map((file) => new Attachment(file, files)),
    );
    this.#trays.set(conversation, tray);
    return tray;
  }

  /** Saves the completed uploads on page unload. */
  save(): void {
    const files = Object.fromEntries(
      [...this.#trays]
        .map(([id, { uploaded: arrived }]) => [id, arrived] as const)
        .filter(([, arrived]) => arrived.length > 0),
    );
    if (Object.keys(files).length > 0)
      tabStorage()?.setItem(key, JSON.stringify({ user: this.#user, files } satisfies Saved));
  }
}

function take(): Saved | undefined {
  try {
    const saved = sessionStorage.getItem(key);
    sessionStorage.removeItem(key);
    return saved === null ? undefined : (JSON.parse(saved) as Saved);
  } catch {
    return undefined; // storage is blocked or corrupt
  }
}
