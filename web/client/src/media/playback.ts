import { Amplifier } from "./amplifier.js";
import type { Player } from "./transport/connection.js";
import { GESTURES, levelOf, routeTo, type Listening } from "./transport/listening.js";
import { isIOS } from "./platform.js";
import { isVolumeLocked, keepInDocument, prepareElements, takeElement } from "./transport/audio-element.js";

/** Plays a connection's slots, one `<audio>` element each. Web Audio is used only for what an element cannot do. */
export class Playback implements Player {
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

  /** WebKit pauses all elements for a phone call, and may not resume them (`PlatformMediaSession::endInterruption`). */
  get blocked(): boolean {
    return this.#audible && [...this.#elements.values()].some(({ paused }) => paused);
  }

  start(): void {
    this.#audible = true;
    this.apply();
    this.resume();
  }

  setVolume(mid: string, volume: number, pan = 0): void {
    if ((this.#volumes.get(mid) ?? 1) === volume && (this.#pans.get(mid) ?? 0) === pan) return;
    this.#pans.set(mid, pan);
    this.#volumes.set(mid, volume);
    this.apply();
  }

  apply(): void {
    for (const [mid, element] of this.#elements) {
      const volume = levelOf(this.#listening, this.#volumes.get(mid) ?? 1);
      const silent = !this.#audible || volume === 0;
      element.volume = Math.min(1, volume);
      const amplified = this.#amplify(mid, silent ? 0 : volume);
      // iOS ignores volume, but not muted.
      element.muted = silent || amplified;
    }
  }

  async applySpeaker(): Promise<void> {
    prepareElements(this.#listening.speaker);
    if (isIOS()) this.apply();
    const { output } = this.#amplifier ?? {};
    await Promise.all([...this.#elements.values(), ...(output ? [output] : [])].map((element) => this.#route(element)));
  }

  /** The elements' own output stream is shared, and stays open for as long as any plays. */
  reopen(): void {
    this.#amplifier?.close();
    this.#amplifier = undefined;
    this.#isReopened = true;
    this.apply();
  }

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

  #route(output: Parameters<typeof routeTo>[0]): Promise<void> {
    return routeTo(output, this.#listening.speaker);
  }
}
