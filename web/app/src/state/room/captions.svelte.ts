import {
  canCaptionOnDevice,
  type Caption,
  type Captions,
  type CaptionStatus,
  type DeviceCaptionState,
} from "@hubbub/client";
import type { BlockFilter } from "../app/block-filter.svelte";
import type { Page } from "../app/page.svelte";

/** A reactive view of a room's live captions. The user's choices are preferences, so they carry over to other rooms. */
export class RoomCaptions {
  enabled = $state(false);
  status = $state.raw<CaptionStatus>();
  #lines = $state.raw<readonly Caption[]>([]);
  readonly lines = $derived.by(() => this.#blockFilter.captions(this.#lines));
  problem = $state<Captions["problem"]>();
  cause = $state<Captions["cause"]>();
  device = $state<DeviceCaptionState>("off");
  /** The user has dismissed the offer to caption their own speech. */
  declined = $state(false);
  readonly #page: Page;
  readonly #captions: Captions;
  readonly #blockFilter: BlockFilter;
  readonly #stops: (() => void)[];

  constructor(page: Page, captions: Captions, blockFilter: BlockFilter) {
    this.#blockFilter = blockFilter;
    this.#page = page;
    this.#captions = captions;
    this.#stops = [
      captions.on("change", () => this.#read()),
      captions.on("caption", () => (this.#lines = captions.lines)),
    ];
    const { captions: wanted, captionLanguage } = page.preferences;
    // A resumed participant may still have the choice of the previous page.
    if (wanted) void page.attempt(captions.setEnabled(true));
    else if (captions.status) void captions.setEnabled(false).catch(() => {});
    if (captionLanguage) void captions.captionOnDevice(captionLanguage);
    this.#read();
  }

  /** Whether the server can write transcripts. */
  get hasEngine(): boolean {
    return this.#captions.hasEngine;
  }

  /** Why captions are late or missing; empty if they are not. */
  get notice(): string {
    const { captions: t } = this.#page.language.t;
    if (this.cause === "not_allowed") return t.notAllowed;
    if (this.cause === "quota") return t.quota;
    return this.problem ? t[this.problem] : "";
  }

  /** Somebody wants captions, and only speakers' own devices can make them. */
  get fromDevices(): boolean {
    return this.status?.transcribing === false;
  }

  /** Whether to show the control for captioning one's own speech. It always shows while that is on. */
  get offersDevice(): boolean {
    return this.fromDevices && canCaptionOnDevice() && (!this.declined || this.enabled || this.device === "on");
  }

  toggle(): Promise<void> {
    this.#page.preferences.captions = !this.enabled;
    return this.#page.attempt(this.#captions.setEnabled(!this.enabled));
  }

  /** Starts captioning the user's own speech in a language, or stops with null. */
  captionOnDevice(language: string | null): Promise<void> {
    this.#page.preferences.captionLanguage = language ?? "";
    return this.#captions.captionOnDevice(language);
  }

  close(): void {
    for (const stop of this.#stops.splice(0)) stop();
  }

  #read(): void {
    ({
      enabled: this.enabled,
      status: this.status,
      lines: this.#lines,
      problem: this.problem,
      cause: this.cause,
      device: this.device,
    } = this.#captions);
  }
}
