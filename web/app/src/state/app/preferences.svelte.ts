import type { ScreenMode } from "@hubbub/client";
import { defaultInput, maxThreshold, minThreshold, type Gate } from "../../audio/input/gate";
import type { Locale } from "../../i18n/language.svelte";
import { SharedFlag } from "../../storage/shared-flag";

export type JoinAs = "talk" | "muted" | "listen";
/** Open microphone, push-to-talk, or toggle-to-talk. */
export type TalkMode = "open" | "push" | "toggle";
export type Theme = "auto" | "light" | "dark";

/** Where a call's video thumbnails can dock. */
export const corners = ["top-left", "top-right", "bottom-left", "bottom-right"] as const;
export type Corner = (typeof corners)[number];

/** The push-to-talk key. */
export interface TalkKey {
  /** `KeyboardEvent.code`. */
  readonly code: string;
  /** The key's label; empty for Space, whose name is translated. */
  readonly name: string;
}

export const space: TalkKey = { code: "Space", name: "" };

/** Audio processing constraints, as named in Media Capture and Streams. */
export const processing = ["echoCancellation", "autoGainControl"] as const;

/** Noise suppression: the bundled model, the browser's, or none. */
export const noiseLevels = ["strong", "light", "off"] as const;
export type NoiseLevel = (typeof noiseLevels)[number];

/** How many per-user volumes are stored. */
const maxVolumes = 200;

const key = "hubbub.preferences";

/** User preferences, saved in localStorage on every change. */
export class Preferences {
  name = $state("");
  locale = $state<"auto" | Locale>("auto");
  theme = $state<Theme>("auto");
  /** Device ids; empty for the system default. */
  microphone = $state("");
  speaker = $state("");
  camera = $state("");
  /** The initial microphone state. Chosen before joining and then updated, so that a muted user rejoins muted. */
  joinAs = $state<JoinAs>("talk");
  noise = $state<NoiseLevel>("light");
  echoCancellation = $state(true);
  autoGainControl = $state(true);
  /** Music mode, which bypasses all the processing above. */
  music = $state(false);
  /** Input sensitivity, its manual threshold in dBFS, and input volume from 0 to 2. */
  gate = $state<Gate>(defaultInput.gate);
  threshold = $state(defaultInput.threshold);
  inputVolume = $state(defaultInput.volume);
  /** Stereo placement of voices. */
  stereo = $state(false);
  /** Automatic loudness leveling of other speakers. */
  leveling = $state(true);
  /** Whether other people's cameras and screens are received. */
  incomingVideo = $state(true);
  /** Background blur, where the browser provides it. */
  blur = $state(false);
  screenMode = $state<ScreenMode>("text");
  /** The room list's collapsed categories. */
  collapsed = $state.raw<readonly string[]>([]);
  talkMode = $state<TalkMode>("open");
  talkKey = $state.raw<TalkKey>(space);
  sounds = $state(true);
  /** Soundboard volume; 0 is off. */
  soundboard = $state(0.7);
  /** Whether live captions are shown. */
  captions = $state(false);
  /** The language in which this device captions the user's speech; empty if it does not. */
  captionLanguage = $state("");
  /** Whether the chat panel is open on wide screens. */
  chatOpen = $state(true);
  /** Whether the people panel is open on wide screens. */
  peopleOpen = $state(false);
  /** Whether the user appears online and accepts calls while the page is open. */
  reachable = $state(false);
  corner = $state<Corner>("bottom-right");
  /** Recently used emoji, latest first. */
  emoji = $state.raw<readonly string[]>([]);
  /** Volume by user id, most recently set last. */
  volumes = $state.raw<readonly (readonly [user: string, volume: number])[]>([]);
  /** The same for screen audio. */
  screenVolumes = $state.raw<Preferences["volumes"]>([]);
  /** Whether calls stay silent unless they are end-to-end encrypted. */
  readonly refuseUnencrypted = new SharedFlag("hubbub.refuse-unencrypted");

  constructor() {
    const saved = read();
    if (typeof saved.name === "string") this.name = saved.name;
    this.locale = oneOf(saved.locale, ["auto", "en", "zh-CN"]);
    this.theme = oneOf(saved.theme, ["auto", "light", "dark"]);
    if (typeof saved.microphone === "string") this.microphone = saved.microphone;
    if (typeof saved.speaker === "string") this.speaker = saved.speaker;
    if (typeof saved.camera === "string") this.camera = saved.camera;
    this.joinAs = oneOf(saved.joinAs, ["talk", "muted", "listen"]);
    this.talkMode = oneOf(saved.talkMode, ["open", "push", "toggle"]);
    const { code, name } = (saved.talkKey ?? {}) as Record<string, unknown>;
    if (typeof code === "string" && typeof name === "string") this.talkKey = { code, name };
    this.sounds = saved.sounds !== false;
    if (typeof saved.soundboard === "number" && saved.soundboard >= 0 && saved.soundboard <= 1)
      this.soundboard = saved.soundboard;
    this.captions = saved.captions === true;
    if (typeof saved.captionLanguage === "string") this.captionLanguage = saved.captionLanguage;
    this.chatOpen = saved.chatOpen !== false;
    this.peopleOpen = saved.peopleOpen === true;
    this.reachable = saved.reachable === true;
    if (Array.isArray(saved.emoji)) this.emoji = saved.emoji.filter((emoji) => typeof emoji === "string").slice(0, 16);
    for (const kind of processing) this[kind] = saved[kind] !== false;
    // Earlier releases stored only `noiseSuppression`.
    this.noise =
      noiseLevels.find((noise) => noise === saved.noise) ?? (saved.noiseSuppression === false ? "off" : "light");
    this.music = saved.music === true;
    this.gate = oneOf(saved.gate, ["off", "auto", "manual"]);
    if (typeof saved.threshold === "number" && saved.threshold >= minThreshold && saved.threshold <= maxThreshold)
      this.threshold = saved.threshold;
    if (typeof saved.inputVolume === "number" && saved.inputVolume >= 0 && saved.inputVolume <= 2)
      this.inputVolume = saved.inputVolume;
    this.stereo = saved.stereo === true;
    this.leveling = saved.leveling !== false;
    this.incomingVideo = saved.incomingVideo !== false;
    this.blur = saved.blur === true;
    this.screenMode = oneOf(saved.screenMode, ["text", "motion"]);
    if (Array.isArray(saved.collapsed)) this.collapsed = saved.collapsed.filter((name) => typeof name === "string");
    if (Array.isArray(saved.volumes)) this.volumes = saved.volumes.filter(isVolume).slice(-maxVolumes);
    if (Array.isArray(saved.screenVolumes))
      this.screenVolumes = saved.screenVolumes.filter(isVolume).slice(-maxVolumes);
    this.corner = corners.find((corner) => corner === saved.corner) ?? "bottom-right";
  }

  /** Whether the user joins unmuted. */
  get joinsTalking(): boolean {
    return this.joinAs === "talk" && this.talkMode === "open";
  }

  volumeOf(user: string): number {
    return this.volumes.find(([id]) => id === user)?.[1] ?? 1;
  }

  setVolume(user: string, volume: number): void {
    this.volumes = withVolume(this.volumes, user, volume);
  }

  screenVolumeOf(user: string): number {
    return this.screenVolumes.find(([id]) => id === user)?.[1] ?? 1;
  }

  setScreenVolume(user: string, volume: number): void {
    this.screenVolumes = withVolume(this.screenVolumes, user, volume);
  }

  /** Call from an effect, which then depends on every preference. */
  save(): void {
    const {
      name,
      locale,
      theme,
      microphone,
      speaker,
      camera,
      joinAs,
      talkMode,
      talkKey,
      sounds,
      soundboard,
      chatOpen,
      peopleOpen,
      reachable,
      corner,
      emoji,
      volumes,
      noise,
      echoCancellation,
      autoGainControl,
      music,
    } = this;
    const { gate, threshold, inputVolume, stereo, blur, screenMode, collapsed, captions, captionLanguage } = this;
    const { leveling, incomingVideo, screenVolumes } = this;
    const text = JSON.stringify({
      name,
      locale,
      theme,
      microphone,
      speaker,
      camera,
      joinAs,
      talkMode,
      talkKey,
      sounds,
      soundboard,
      chatOpen,
      peopleOpen,
      reachable,
      corner,
      emoji,
      volumes,
      noise,
      echoCancellation,
      autoGainControl,
      music,
      gate,
      threshold,
      inputVolume,
      stereo,
      blur,
      screenMode,
      collapsed,
      captions,
      captionLanguage,
      leveling,
      incomingVideo,
      screenVolumes,
    });
    try {
      localStorage.setItem(key, text);
    } catch {
      // Storage is full or blocked.
    }
  }
}

function read(): Record<string, unknown> {
  try {
    const value: unknown = JSON.parse(localStorage.getItem(key) ?? "{}");
    return typeof value === "object" && value !== null ? (value as Record<string, unknown>) : {};
  } catch {
    return {};
  }
}

function withVolume(volumes: Preferences["volumes"], user: string, volume: number): Preferences["volumes"] {
  const others = volumes.filter(([id]) => id !== user);
  return volume === 1 ? others : [...others, [user, volume] as const].slice(-maxVolumes);
}

function isVolume(entry: unknown): entry is [string, number] {
  return (
    Array.isArray(entry) &&
    typeof entry[0] === "string" &&
    typeof entry[1] === "number" &&
    entry[1] >= 0 &&
    entry[1] <= 2
  );
}

function oneOf<const T extends string>(value: unknown, choices: readonly [T, ...T[]]): T {
  return choices.find((choice) => choice === value) ?? choices[0];
}
