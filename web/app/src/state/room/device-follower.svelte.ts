import { listMicrophones, type AudioDevice } from "@hubbub/client";
import { untrack } from "svelte";
import { playCue, type Cue } from "../../audio/cues";
import { output, ringer } from "../../audio/output";
import { deviceWords } from "../../i18n/device-words";
import { isAlias } from "../app/devices.svelte";
import type { Page } from "../app/page.svelte";
import type { Voice } from "./voice.svelte";

/** How long the device list may trail the end of a track. */
const unplugMs = 1500;
/** A microphone and a speaker that appear within this time are one headset. */
const headsetMs = 5000;
/** How long a replacement may take. Firefox leaves it pending behind a prompt that nobody sees. */
const replaceMs = 4000;
/**
 * Chromium reuses an output stream for 5 s (`kStreamCloseDelaySeconds` in audio_manager_base.cc), although PulseAudio has
 * moved that of an unplugged speaker to the default.
 */
const staleStreamMs = 6000;
const isChromiumOnLinux = () => /X11; Linux.*Chrome/.test(navigator.userAgent);
/** Timers that pause for this long mean that the computer has slept. A track that ends as soon after is due to that. */
const sleepMs = 10_000;
/** How often to look for changes that the browser does not report. */
const probeMs = 1500;

/** Firefox neither lists devices nor reports changes to a page without the focus (`MaybeResumeDeviceExposure`). */
const isWithheld = () => /Firefox\//.test(navigator.userAgent) && (document.hidden || !document.hasFocus());

type Devices = readonly AudioDevice[];
const find = (devices: Devices, id: string | undefined) => devices.find((device) => device.id === id);
/** Browsers list no devices before permission, when any may be there. */
const isGone = (devices: Devices, id: string) => id !== "" && devices.length > 0 && !find(devices, id);
/** Firefox on Linux also lists what each speaker plays as a microphone, under PulseAudio's name for it. */
const isMicrophone = ({ label }: AudioDevice) => !label.startsWith("Monitor of ");

/** Replaces a microphone or speaker that is unplugged, returns to it, and offers new ones. It never unmutes. */
export class DeviceFollower {
  readonly #page: Page;
  readonly #voice: () => Voice | undefined;
  #microphones: Devices = [];
  #speakers: Devices = [];
  // eslint-disable-next-line svelte/prefer-svelte-reactivity -- nothing is rendered from it
  readonly #seen = new Map<string, AudioDevice>();
  /** The user's microphone was unplugged, and has not returned. */
  #displaced = false;
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** The speaker that was unplugged too recently to be used again. */
  #resting = $state<string>();
  #restTimer: ReturnType<typeof setTimeout> | undefined;
  #offeredAt = -Infinity;
  #probedAt = Infinity;
  #wokeAt = -Infinity;

  constructor(page: Page, voice: () => Voice | undefined) {
    this.#page = page;
    this.#voice = voice;
    page.microphone.onended = () => this.#onEnded();
  }

  /** The chosen speaker, or the default while that is gone. */
  get speaker(): string {
    const { devices, preferences } = this.#page;
    const { speaker } = preferences;
    return isGone(devices.speakers, speaker) || speaker === this.#resting ? "" : speaker;
  }

  /** The second device for ringing; undefined without one. */
  get ringer(): string | undefined {
    const { devices, preferences } = this.#page;
    const id = preferences.ringer === "default" ? "" : preferences.ringer;
    return preferences.ringer === "" || id === this.speaker || isGone(devices.speakers, id) ? undefined : id;
  }

  /** Call it after each refresh of the device lists. */
  update(): void {
    const { speakers } = this.#page.devices;
    const microphones = this.#page.devices.microphones.filter(isMicrophone);
    this.#reportSpeaker();
    this.#offer("speaker", this.#speakers, speakers);
    this.#speakers = speakers;
    // The new track causes another refresh.
    if (this.#page.microphone.opening) return;
    this.#followMicrophone(microphones.filter(({ id }) => !find(this.#microphones, id)));
    this.#offer("microphone", this.#microphones, microphones);
    this.#microphones = microphones;
  }

  /** Finds unreported changes. A withheld list is corrected by trying the chosen speaker. */
  async probe(): Promise<void> {
    const { devices, preferences } = this.#page;
    this.#noteSleep();
    // Chromium watches only udev there, and notices a Bluetooth or virtual device when it is asked for the list.
    if (isChromiumOnLinux()) await listMicrophones().catch(() => {});
    const speaker = this.#seen.get("speaker" + preferences.speaker);
    if (!speaker || !isWithheld()) return;
    const present = await output.finds(speaker.id);
    if (present === Boolean(find(devices.speakers, speaker.id))) return;
    devices.speakers = present
      ? [...devices.speakers, speaker]
      : devices.speakers.filter(({ id }) => id !== speaker.id);
    // A headset's microphone returns shortly after its speaker.
    if (present) await new Promise((resolve) => setTimeout(resolve, probeMs));
    const microphone = this.#seen.get("microphone" + preferences.microphone);
    if (present && microphone && !find(devices.microphones, microphone.id))
      devices.microphones = [...devices.microphones, microphone];
    void devices.refresh(); // resolves with the focus
  }

  /** A track also ends when the user revokes access. Only a device that leaves the list or ends during sleep is replaced. */
  #onEnded(): void {
    const { microphone, devices } = this.#page;
    this.#displaced = false;
    this.#play("microphoneLost");
    clearTimeout(this.#timer);
    const giveUp = () => {
      if (!microphone.interrupted) return;
      microphone.giveUp(devices.microphones.some(isMicrophone) ? "failed" : "none");
      if (isWithheld()) this.#play("microphoneLost"); // the first time, it may have gone to the unplugged speaker
    };
    this.#noteSleep();
    if (Date.now() - this.#wokeAt < sleepMs) void this.#reopenAfterSleep();
    this.#timer = setTimeout(() => {
      if (microphone.opening) this.#timer = setTimeout(giveUp, replaceMs - unplugMs);
      else giveUp();
    }, unplugMs);
    void devices.refresh();
    if (isWithheld()) void this.#unlist(microphone.device?.label);
  }

  /** `probe` runs regularly while the user is in voice. */
  #noteSleep(): void {
    const now = Date.now();
    if (now - this.#probedAt > sleepMs) this.#wokeAt = now;
    this.#probedAt = this.#voice() ? now : Infinity;
  }

  async #reopenAfterSleep(): Promise<void> {
    const { microphone } = this.#page;
    if ((await microphone.allowed()) && microphone.interrupted) await this.#reopen();
  }

  /** Without a list, a device counts as unplugged unless the permission is gone too. */
  async #unlist(label: string | undefined): Promise<void> {
    const { microphone, devices } = this.#page;
    void this.probe();
    if (await microphone.allowed()) devices.microphones = devices.microphones.filter((other) => other.label !== label);
  }

  #followMicrophone(added: Devices): void {
    const { microphone, devices, preferences } = this.#page;
    const { device } = microphone;
    if (device && microphone.interrupted) {
      // By label, which for Chromium's "default" names the device behind it.
      this.#displaced ||= !devices.microphones.some(({ label }) => label === device.label);
      if (this.#displaced && devices.microphones.some(isMicrophone)) void this.#reopen();
    } else if (device) {
      const chosen = preferences.microphone;
      if (!(chosen ? find(added, chosen) && device.getSettings().deviceId !== chosen : this.#displaced && added[0]))
        return;
      this.#displaced = false;
      void this.#reopen();
    } else if (added[0] && this.#voice() && (microphone.error === "none" || (microphone.error && this.#displaced))) {
      void this.#reopen();
    }
  }

  async #reopen(): Promise<void> {
    const { microphone, toasts, language } = this.#page;
    const [before, voice] = [microphone.device, this.#voice()];
    const unchanged = microphone.interrupted ? undefined : before?.label;
    // The settings can open a microphone for testing while the room has none.
    await (voice && (voice.hasMicrophone || !before) ? voice.reopenMicrophone() : microphone.open());
    const { device } = microphone;
    if (!device || device === before || device.label === unchanged) return;
    const t = deviceWords(language.locale);
    const muted = voice?.muted && this.#page.preferences.talkMode !== "push";
    toasts.withdraw(language.t.room.microphoneLost);
    const name = device.label === "Default" ? language.t.microphone.systemDefault : device.label; // Chromium on Linux
    toasts.show((muted ? t.microphoneMuted : t.microphone)(name));
    this.#play(muted ? "mute" : "microphoneChanged");
  }

  #reportSpeaker(): void {
    const { devices, preferences } = this.#page;
    const [before, now] = [this.#speakers, devices.speakers].map((list) => find(list, preferences.speaker));
    if (!this.#voice() || this.#speakers.length === 0 || devices.speakers.length === 0 || !before === !now) return;
    if (before && isChromiumOnLinux()) this.#rest(before.id);
    if (before || this.#resting === undefined) this.#announceSpeaker();
  }

  #rest(speaker: string): void {
    this.#resting = speaker;
    clearTimeout(this.#restTimer);
    this.#restTimer = setTimeout(() => {
      this.#resting = undefined;
      if (this.speaker === speaker && this.#voice()) this.#announceSpeaker();
    }, staleStreamMs);
  }

  #announceSpeaker(): void {
    const { devices, toasts, language } = this.#page;
    const name = find(devices.speakers, this.speaker)?.label ?? language.t.microphone.systemDefault;
    toasts.show(deviceWords(language.locale).speaker(name));
  }

  /** Offers a device when it is first plugged in, and not when permission reveals it. */
  #offer(kind: "microphone" | "speaker", before: Devices, now: Devices): void {
    const { devices, preferences } = this.#page;
    const fresh = now.find((device) => !isAlias(device) && !this.#seen.has(kind + device.id));
    for (const device of now) this.#seen.set(kind + device.id, device);
    const offered = devices.offer?.[kind];
    if (offered && !find(now, offered.id)) devices.offer = undefined;
    if (!fresh || before.length === 0 || fresh.id === preferences[kind] || !this.#voice()) return;
    devices.offer = { ...(Date.now() - this.#offeredAt < headsetMs && devices.offer), [kind]: fresh };
    this.#offeredAt = Date.now();
  }

  #play(cue: Cue): void {
    if (this.#voice() && this.#page.preferences.stateSounds) playCue(cue);
  }
}

/** Makes all capture and playback follow the devices and preferences. Call it within an effect. */
export function followDevices(page: Page, voice: () => Voice | undefined): void {
  const { devices, language, toasts } = page;
  const follower = new DeviceFollower(page, voice);
  $effect(() => {
    void [devices.microphones, devices.speakers];
    untrack(() => follower.update());
  });
  $effect(() => {
    if (!voice()) return;
    const timer = setInterval(() => void follower.probe(), probeMs);
    return () => clearInterval(timer);
  });
  // These also run when the list changes, since a browser refuses a device until it has listed it.
  $effect(() => {
    output.setDevice(follower.speaker);
    ringer.setDevice(follower.ringer);
  });
  $effect(() => {
    const [{ speaker }, current, listed] = [follower, voice(), devices.speakers.length > 0];
    if (!current) devices.offer = undefined;
    else if (devices.canSelectSpeaker)
      untrack(() => current.setSpeaker(speaker)).catch(
        () => listed && toasts.show(deviceWords(language.locale).speakerFailed),
      );
  });
}
