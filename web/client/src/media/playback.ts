import { Amplifier } from "./amplifier.js";
import { isIOS } from "./platform.js";
import { isVolumeLocked, keepInDocument, prepareElements, takeElement } from "./audio-element.js";

/** Playback settings, which outlive a connection. */
export interface Listening {
  deafened: boolean;
  /** Output device id, or empty for the system default. */
  speaker: string;
  /** Whether audio is ducked. */
  lowered?: boolean;
}

/** Gain while ducked. */
const LOWERED = 0.35;

const GESTURES = ["click", "keydown"];

/** Plays a connection's slots, one `<audio>` element each. Web Audio is used only for what an element cannot do. */
export class Playback {
  readonly #elements = new Map<string, HTMLAudioElement>();
  readonly #removals: (() => void)[] = [];
  readonly #listening: Listening;
  readonly #blockedChanged: () => void;
  readonly #volumes = new Map<string, number>();
  readonly #pans = new Map<string, number>();
  readonly #tracks = new Map<string, MediaStreamTrack>();
  /** Created when it is first needed. */
  #amplifier: Amplifier | undefined;
  #audible = false;
  #isReopened = false;
  readonly #volumeLocked = isVolumeLocked();
  readonly #onGesture = () => void this.applySpeaker().catch(() => undefined);

  constructor(receivers: ReadonlyMap<string, RTCRtpReceiver>, listening: Listening, blockedChanged: () => void) {
    this.#listening = listening;
    this.#blockedChanged = blockedChanged;
    for (const [mid, receiver] of receivers) {
      const element = takeElement(listening.speaker);
      this.#removals.push(keepInDocument(element));
      element.dataset["hubbubSlot"] = mid;
      element.muted = true;
      element.srcObject = new MediaStream([receiver.track]);
      element.addEventListener("play", blockedChanged);
      element.addEventListener("pause", blockedChanged);
      this.#elements.set(mid, element);
      this.#tracks.set(mid, receiver.track);
      // Falls back to the default output if the device was unplugged.
      if (listening.speaker) void this.#route(element).catch(() => undefined);
    }
    for (const type of GESTURES) document.addEventListener(type, this.#onGesture, { capture: true });
  }

  /**
   * Whether the autoplay policy blocks playback or the browser paused it. WebKit pauses all elements for a phone call
   * and may not resume them (`PlatformMediaSession::endInterruption`).
   */
  get blocked(): boolean {
    return this.#audible && [...this.#elements.values()].some(({ paused }) => paused);
  }

  /** Starts playback. It is silent until then, to avoid duplicate audio during a handover. */
  start(): void {
    this.#audible = true;
    this.apply();
    this.resume();
  }

  /** Sets a slot's volume, from 0 to 2, and its stereo position, from -1 to 1. */
  setVolume(mid: string, volume: number, pan = 0): void {
    if ((this.#volumes.get(mid) ?? 1) === volume && (this.#pans.get(mid) ?? 0) === pan) return;
    this.#pans.set(mid, pan);
    this.#volumes.set(mid, volume);
    this.apply();
  }

  /** Applies `listening`, except for the output device. */
  apply(): void {
    for (const [mid, element] of this.#elements) {
      const volume = (this.#volumes.get(mid) ?? 1) * (this.#listening.lowered ? LOWERED : 1);
      const silent = !this.#audible || this.#listening.deafened || volume === 0;
      element.volume = Math.min(1, volume);
      const amplified = this.#amplify(mid, silent ? 0 : volume);
      // iOS ignores volume, but not muted.
      element.muted = silent || amplified;
    }
  }

  /** Rejects if the device is not permitted or no longer exists. What needs a gesture is applied in the next one. */
  async applySpeaker(): Promise<void> {
    prepareElements(this.#listening.speaker);
    if (isIOS()) this.apply();
    const { output } = this.#amplifier ?? {};
    await Promise.all([...this.#elements.values(), ...(output ? [output] : [])].map((element) => this.#route(element)));
  }

  /** Moves the audio to a new output stream. The elements' own is shared, and stays open for as long as any plays. */
  reopen(): void {
    this.#amplifier?.close();
    this.#amplifier = undefined;
    this.#isReopened = true;
    this.apply();
  }

  /** Resumes paused elements. Call it in a user gesture when `blocked`. */
  resume(): void {
    this.#amplifier?.resume();
    for (const element of this.#elements.values()) {
      // `paused` shows synchronously whether playback is allowed. The promise waits for the first packet, and in WebKit
      // for a phone call to end.
      if (element.paused) element.play().catch(this.#blockedChanged);
    }
    this.#blockedChanged();
  }

  close(): void {
    for (const type of GESTURES) document.removeEventListener(type, this.#onGesture, { capture: true });
    this.#amplifier?.close();
    this.#amplifier = undefined;
    for (const element of this.#elements.values()) {
      element.removeEventListener("play", this.#blockedChanged);
      element.removeEventListener("pause", this.#blockedChanged);
    }
    for (const remove of this.#removals.splice(0)) remove();
    this.#elements.clear();
  }

  /** Adds the slot to Web Audio or removes it. Returns whether it plays there, in which case its element must be muted. */
  #amplify(mid: string, volume: number): boolean {
    const track = this.#tracks.get(mid)!;
    const pan = this.#pans.get(mid) ?? 0;
    // On iOS, remote tracks stay on the previous output after `setSinkId` (WebKit bug 320087).
    const needsOwnOutput = this.#isReopened || (this.#listening.speaker !== "" && isIOS());
    const plain = !needsOwnOutput && pan === 0 && (this.#volumeLocked ? volume === 1 : volume <= 1);
    if (volume === 0 || plain || typeof AudioContext === "undefined") {
      this.#amplifier?.drop(track);
      return false;
    }
    if (!this.#amplifier) {
      this.#amplifier = new Amplifier(this.#listening.speaker, () => this.apply());
      if (this.#listening.speaker) void this.#route(this.#amplifier.output).catch(() => undefined);
    }
    this.#amplifier.amplify(track, volume, pan);
    return this.#amplifier.running;
  }

  async #route(output: { sinkId?: string; setSinkId?: (id: string) => Promise<void> }): Promise<void> {
    if (output.sinkId === this.#listening.speaker) return;
    await output.setSinkId?.(this.#listening.speaker).catch((error: Error) => {
      // WebKit's "A user gesture is required". The name is that of a device which is not permitted.
      if (error.name !== "NotAllowedError" || !error.message.includes("gesture")) throw error;
    });
  }
}
