import type { PostFile } from "@hubbub/client";
import { duration } from "./duration";

/** The localized messages for `describeFiles`. */
export interface FileMessages {
  readonly pictures: (n: number) => string;
  readonly videos: (n: number) => string;
  readonly voice: (duration: string) => string;
  readonly recorded: (duration: string) => string;
}

/** A short summary of a message's attachments. */
export function describeFiles(files: readonly PostFile[], words: FileMessages): string {
  const count = (kind: PostFile["kind"]) => files.filter((file) => file.kind === kind).length;
  const parts: string[] = [];
  if (count("image") > 0) parts.push(words.pictures(count("image")));
  if (count("video") > 0) parts.push(words.videos(count("video")));
  for (const file of files) {
    if (file.recording) parts.push(words.recorded(duration(file.recording.duration)));
    else if (file.kind === "voice") parts.push(words.voice(duration(file.duration ?? 0)));
    else if (file.kind === "audio" || file.kind === "file") parts.push(file.name);
  }
  return parts.join(", ");
}

const units = ["kilobyte", "megabyte", "gigabyte"] as const;

/** "3.4 MB": with one decimal place below ten. Less than a kilobyte is "42 bytes". */
export function fileSize(bytes: number, locale: string): string {
  if (bytes < 1000)
    return new Intl.NumberFormat(locale, { style: "unit", unit: "byte", unitDisplay: "long" }).format(bytes);
  const power = bytes < 1e6 ? 0 : bytes < 1e9 ? 1 : 2;
  const value = bytes / 1000 ** (power + 1);
  return new Intl.NumberFormat(locale, {
    style: "unit",
    unit: units[power]!,
    maximumFractionDigits: value < 10 ? 1 : 0,
  }).format(value);
}

/** The uppercase extension for a file icon, if it has at most four characters. */
export function extension(name: string): string {
  const found = /\.([\p{L}\p{N}]{1,4})$/u.exec(name)?.[1];
  return found ? found.toUpperCase() : "";
}
