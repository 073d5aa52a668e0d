/** Automatic loudness leveling from the audio levels that senders report (RFC 6464). Levels are in dBov. */

/** Speech with a browser's gain control lies in this range, and is left alone. Other speech is moved to its edge. */
const ORDINARY = { softest: -29, loudest: -16 };
/** Decibels. A smaller boost is not worth the detour through Web Audio. */
const MAX_BOOST = 9;
const MIN_BOOST = 2;
const MAX_CUT = 9;
/** Decibels per second of speech. */
const RISE = 2;
const FALL = 4;
/** The gain changes in steps of this many decibels, which are inaudible. */
const STEP = 0.5;

/** Milliseconds of audio that are judged together. */
const WINDOW = 2_000;
/** Anything softer is background noise. */
const NOISE = -52;
/** Levels within this many decibels of a window's peak are syllables. */
const SYLLABLE_RANGE = 15;
/** Speech fills a part of a window. Clicks fill less, and music and steady noise have no gaps. */
const SPEECH_SHARE = { least: 0.25, most: 0.9 };
/** Windows of speech before a voice is adjusted. */
const MIN_WINDOWS = 2;
/** The weight of a new window. Being too loud is worse than being too quiet. */
const WEIGHT = { louder: 0.5, softer: 0.2 };
/** A longer gap between readings, in milliseconds, is not counted as speech. */
const MAX_READING_GAP = 200;

/** Follows one speaker's loudness, and slowly moves a gain that brings it into the ordinary range. */
export class Leveler {
  readonly #maxBoost: number;
  #window: number[] = [];
  #windowStart = 0;
  #readAt = -Infinity;
  /** The level of this speaker's syllables. */
  #loudness: number | undefined;
  #speechWindows = 0;
  #inSpeech = false;
  #gain = 0;

  /** Without `boost`, loud voices are lowered but quiet ones are not raised. */
  constructor(boost: boolean) {
    this.#maxBoost = boost ? MAX_BOOST : 0;
  }

  /** Linear. */
  get gain(): number {
    return 10 ** ((Math.round(this.#gain / STEP) * STEP) / 20);
  }

  /** Takes the current level, also during silence. `now` is in milliseconds. Returns whether `gain` changed. */
  observe(level: number, now: number): boolean {
    const elapsed = Math.min(now - this.#readAt, MAX_READING_GAP);
    this.#readAt = now;
    if (this.#window.length > 0 && now - this.#windowStart >= WINDOW) this.#judge(this.#window.splice(0));
    // A window begins with a sound.
    if (this.#window.length === 0) this.#windowStart = now;
    if (this.#window.length > 0 || level > NOISE) this.#window.push(level);
    if (!this.#inSpeech || level <= NOISE) return false;
    const before = this.gain;
    const seconds = elapsed / 1_000;
    this.#gain += Math.max(-FALL * seconds, Math.min(RISE * seconds, this.#target - this.#gain));
    return this.gain !== before;
  }

  get #target(): number {
    if (this.#loudness === undefined || this.#speechWindows < MIN_WINDOWS) return 0;
    const lack = ORDINARY.softest - this.#loudness;
    if (lack >= (this.#gain > 0 ? 0 : MIN_BOOST)) return Math.min(this.#maxBoost, lack);
    return Math.max(-MAX_CUT, Math.min(0, ORDINARY.loudest - this.#loudness));
  }

  #judge(levels: number[]): void {
    const floor = Math.max(NOISE, Math.max(...levels) - SYLLABLE_RANGE);
    const syllables = levels.filter((level) => level > floor);
    const share = syllables.length / levels.length;
    this.#inSpeech = share >= SPEECH_SHARE.least && share <= SPEECH_SHARE.most;
    if (!this.#inSpeech) return;
    const power = syllables.reduce((sum, level) => sum + 10 ** (level / 10), 0) / syllables.length;
    const loudness = 10 * Math.log10(power);
    const before = this.#loudness ?? loudness;
    this.#loudness = before + (loudness - before) * (loudness > before ? WEIGHT.louder : WEIGHT.softer);
    this.#speechWindows++;
  }
}

/**
 * Whether echo cancellation is known to cover Web Audio, which a gain above 1 needs. It does in Firefox, and in
 * Chromium on Windows, macOS and Linux (`chrome_wide_echo_cancellation_supported` in media/media_options.gni).
 */
export function canBoostWithoutEcho(): boolean {
  const { userAgent, maxTouchPoints } = navigator;
  if (/Android|Mobile|CrOS/.test(userAgent)) return false;
  // Android tablets claim to be Linux desktops.
  if (/Linux/.test(userAgent) && maxTouchPoints > 0) return false;
  return /(Chrome|Firefox)\//.test(userAgent);
}
