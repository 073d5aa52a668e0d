import { BackgroundAudio } from "./background-audio.js";
import { isAndroid, isPhoneOrTablet } from "./platform.js";
import type { Missed } from "./room-options.js";

/** Milliseconds between two checks of the microphone. */
const CHECK_INTERVAL = 500;
/** So many checks in a row must find it silent. */
const SILENT_CHECKS = 3;

export interface BackgroundHandlers {
  /** The device's own track, before any noise gate. */
  device: () => MediaStreamTrack | null;
  isMuted: () => boolean;
  /** `Background.systemMuted` has changed. */
  changed: () => void;
  resumePlayback: () => void;
  returned: (missed: Missed) => void;
}

/**
 * What a room does while its page is hidden: it keeps playing, and notices a microphone that the system has muted.
 * Computers need neither, and there silence may be a headset's mute switch.
 */
export class Background {
  /**
   * Android gives a browser in the background only zeros, without an event (crbug.com/445356777). iOS mutes the track of
   * an installed app (WebKit bug 226620).
   */
  systemMuted = false;
  readonly #handlers: BackgroundHandlers;
  readonly #listening = new AbortController();
  #audio: BackgroundAudio | undefined;
  #timer: ReturnType<typeof setInterval> | undefined;
  #silentChecks = 0;
  #hasAlerted = false;
  #missed: Missed = { microphone: false, playback: false };

  constructor(handlers: BackgroundHandlers) {
    this.#handlers = handlers;
    if (typeof document === "undefined") return;
    const { signal } = this.#listening;
    document.addEventListener("visibilitychange", () => this.#visibilityChanged(), { signal });
    // A page's last chance to say that it will not be heard (Page Lifecycle, "freeze steps").
    document.addEventListener("freeze", () => this.#setSystemMuted(true), { signal });
    document.addEventListener("resume", () => this.#unfrozen(), { signal });
    this.#visibilityChanged();
  }

  close(): void {
    this.#listening.abort();
    this.#stop();
  }

  #visibilityChanged(): void {
    if (document.visibilityState === "hidden") return this.#start();
    this.#stop();
    this.#setSystemMuted(false); // the system gives it back, or else `onTrackLost` reports it
    this.#report();
  }

  #start(): void {
    if (this.#audio || !isPhoneOrTablet() || typeof AudioContext === "undefined") return;
    const audio = new BackgroundAudio();
    if (isAndroid()) audio.preventFreezing();
    this.#audio = audio;
    this.#timer = setInterval(() => this.#check(audio), CHECK_INTERVAL);
  }

  #stop(): void {
    clearInterval(this.#timer);
    this.#audio?.close();
    this.#audio = undefined;
    this.#silentChecks = 0;
  }

  #check(audio: BackgroundAudio): void {
    audio.resume();
    const device = this.#handlers.device();
    // A voice whisper disables the track.
    const isSilent = device?.enabled === true && (device.muted || (isAndroid() && audio.isDigitalSilence(device)));
    this.#silentChecks = isSilent ? this.#silentChecks + 1 : 0;
    this.#setSystemMuted(this.#silentChecks >= SILENT_CHECKS);
    const isUnheard = this.systemMuted && !this.#handlers.isMuted();
    if (isUnheard && !this.#hasAlerted) audio.playAlert();
    if (isUnheard) this.#missed = { ...this.#missed, microphone: true };
    this.#hasAlerted = isUnheard;
  }

  #setSystemMuted(muted: boolean): void {
    if (muted === this.systemMuted) return;
    this.systemMuted = muted;
    this.#handlers.changed();
  }

  /** Freezing pauses every media element, and nothing plays them again while the page is hidden. */
  #unfrozen(): void {
    this.#missed = { ...this.#missed, playback: true };
    this.#setSystemMuted(this.#silentChecks >= SILENT_CHECKS);
    this.#handlers.resumePlayback();
    if (document.visibilityState !== "hidden") this.#report();
  }

  #report(): void {
    const missed = this.#missed;
    this.#missed = { microphone: false, playback: false };
    this.#hasAlerted = false;
    if (missed.microphone || missed.playback) this.#handlers.returned(missed);
  }
}
