import type { Dictionary } from "../i18n/en";

/** Audio bitrate presets in kbit/s; 0 is the default. */
const qualities = [
  [16, "poor"],
  [32, "thrifty"],
  [64, "good"],
  [0, "usual"],
  [256, "studio"],
] as const;
/** The bitrate that the server reports for the default. */
const defaultBitrate = 128;

/** The presets, plus `current` if it is not one of them. */
export function choices(current: number, t: Dictionary["music"]): { value: number; label: string }[] {
  const known = qualities.map(([value, name]) => ({ value, label: t.qualities[name] }));
  return known.some(({ value }) => value === current)
    ? known
    : [{ value: current, label: describeQuality(current, t) }, ...known];
}

/** Maps the default bitrate to 0. */
export function asChoice(quality: number): number {
  return quality === defaultBitrate ? 0 : quality;
}

export function describeQuality(quality: number, t: Dictionary["music"]): string {
  const name = qualities.find(([value]) => value === asChoice(quality))?.[1];
  return name ? t.qualities[name] : `${quality} kbit/s`;
}
