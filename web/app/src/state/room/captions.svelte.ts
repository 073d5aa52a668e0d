import {
  canCaptionOnDevice,
  recognitionLanguage,
  type CaptionEntry,
  type CaptionPending,
  type Captions,
  type CaptionSettings,
  type CaptionStatus,
  type DeviceCaptionState,
  type Participant,
} from "@hubbub/client";
import type { BlockFilter } from "../app/block-filter.svelte";
import type { Page } from "../app/page.svelte";
import { readsCaptions, type AttributePublisher, type SelfCaptioning } from "./attributes";
import type { PartContext } from "./part-context";
import type { Roster } from "./roster.svelte";

/** The language that the device listens for: the user's own, the room's, the last one used, or the page's. */
export function deviceLanguage({ preferences, language }: Page, ofRoom = ""): string {
  return recognitionLanguage(preferences.spokenLanguage || ofRoom || preferences.captionLanguage || language.locale);
}

/** A reactive view of the live captions of a room or call. The user's choices are preferences, so they carry over. */
export class RoomCaptions {
  enabled = $state(false);
  status = $state.raw<CaptionStatus>();
  settings = $state.raw<CaptionSettings>({ language: "", vocabulary: "" });
  #entries = $state.raw<readonly CaptionEntry[]>([]);
  readonly entries = $derived.by(() => this.#blockFilter.captions(this.#entries));
  #pending = $state.raw<readonly CaptionPending[]>([]);
  readonly pending = $derived.by(() => this.#blockFilter.captions(this.#pending));
  problem = $state<Captions["problem"]>();
  cause = $state<Captions["cause"]>();
  device = $state<DeviceCaptionState>("off");
  /** The user has dismissed the offer to caption their own speech. */
  #declined = $state(false);
  /** The language last passed to `captionOnDevice`. */
  #listensFor: string | null = null;
  readonly #page: Page;
  readonly #inCall: boolean;
  readonly #captions: Captions;
  readonly #blockFilter: BlockFilter;
  readonly #publisher: Pick<AttributePublisher, "captions">;
  readonly #roster: Pick<Roster, "people" | "self">;
  readonly #stops: (() => void)[];

  constructor(
    { page, room, blockFilter, inCall }: Pick<PartContext, "page" | "room" | "blockFilter" | "inCall">,
    roster: Pick<Roster, "people" | "self">,
    publisher: Pick<AttributePublisher, "captions">,
  ) {
    const { captions } = room;
    this.#blockFilter = blockFilter;
    this.#page = page;
    this.#inCall = inCall;
    this.#captions = captions;
    this.#roster = roster;
    this.#publisher = publisher;
    this.#stops = [
      captions.on("change", () => this.#read()),
      captions.on("entries", () => ({ entries: this.#entries, pending: this.#pending } = captions)),
      page.preferences.followInVoice(() => this.applyPreferences()),
    ];
    // A resumed participant may still have the choice of the previous page.
    if (page.preferences.captions) void page.attempt(captions.setEnabled(true));
    else if (captions.status) void captions.setEnabled(false).catch(() => {});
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

  /** The others in a call. */
  get peers(): readonly Participant[] {
    return this.#inCall ? this.#roster.people.filter(({ id }) => id !== this.#roster.self.id) : [];
  }

  /** Who in a call has asked for captions. A page of an earlier release does not say so. */
  get reader(): Participant | undefined {
    return this.peers.find(readsCaptions) ?? this.peers[0];
  }

  /**
   * Whether to show the row about captioning one's own speech. It always shows while that is on. In a call, it also
   * says if the other side wants captions that this browser cannot make.
   */
  get offersDevice(): boolean {
    if (!this.fromDevices) return false;
    if (this.device === "on") return true;
    if (this.#declined) return false;
    if (!this.#inCall) return canCaptionOnDevice();
    return this.reader !== undefined && (!this.enabled || readsCaptions(this.reader));
  }

  get deviceLanguage(): string {
    return deviceLanguage(this.#page, this.settings.language);
  }

  toggle(): Promise<void> {
    this.#page.preferences.captions = !this.enabled;
    if (!this.enabled) this.#declined = false;
    return this.#page.attempt(this.#captions.setEnabled(!this.enabled));
  }

  /** Gives or withdraws consent to caption the user's own speech. Giving it again retries after a failure. */
  captionOnDevice(allowed: boolean): void {
    this.#page.preferences.captionLanguage = allowed ? this.deviceLanguage : "";
    if (allowed) this.#listensFor = null;
    this.applyPreferences();
  }

  /** Shows that what was said since the previous page is missing. */
  resumed(): void {
    this.#captions.markInterruption();
  }

  decline(): void {
    this.#declined = true;
    this.applyPreferences();
  }

  /** Host only. Rejects on failure, which its form shows. */
  configure(settings: Partial<CaptionSettings>): Promise<void> {
    return this.#captions.configure(settings);
  }

  /** Applies the user's spoken language and consent to the recognizer, and publishes them. */
  applyPreferences(): void {
    const { captionLanguage, spokenLanguage } = this.#page.preferences;
    const language = captionLanguage ? this.deviceLanguage : null;
    if (language !== this.#listensFor) {
      this.#listensFor = language;
      void this.#captions.captionOnDevice(language);
    }
    const call = this.#inCall && this.fromDevices ? { own: this.#selfCaptioning, reads: this.enabled } : undefined;
    this.#publisher.captions(spokenLanguage, call);
  }

  close(): void {
    for (const stop of this.#stops.splice(0)) stop();
  }

  get #selfCaptioning(): SelfCaptioning {
    if (!canCaptionOnDevice() || this.device === "unavailable") return "unsupported";
    return this.device === "off" && !this.#declined ? "asked" : this.device;
  }

  #read(): void {
    ({
      enabled: this.enabled,
      status: this.status,
      settings: this.settings,
      entries: this.#entries,
      pending: this.#pending,
      problem: this.problem,
      cause: this.cause,
      device: this.device,
    } = this.#captions);
    this.applyPreferences();
  }
}
