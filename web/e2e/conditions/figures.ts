import type { Interval } from "./interval.ts";

// Formats the figures of a table cell.

/** A figure that the browser does not report is shown as "?". */
export function fixed(value: number, digits = 0): string {
  return Number.isFinite(value) ? value.toFixed(digits) : "?";
}

export function percent(share: number): string {
  return `${fixed(100 * share, 1)} %`;
}

export function picture(viewer: Interval): string {
  const [video] = viewer.active("video in", "framesDecoded");
  if (!video) return "no frames";
  const rate = viewer.sum("video in", "framesDecoded") / viewer.seconds;
  return `${video.frameHeight}p, ${fixed(rate, 1)} fps, ${fixed(viewer.kilobitsPerSecond("video in"))} kbit/s`;
}

export function freezes(viewer: Interval): string {
  const seconds = viewer.sum("video in", "totalFreezesDuration");
  return `${fixed(viewer.sum("video in", "freezeCount"))} freezes${seconds > 0 ? ` (${fixed(seconds, 1)} s)` : ""}`;
}

/** Leaves out silent concealment, which is what a browser plays during DTX. */
export function concealedShare(listener: Interval): number {
  const samples = (name: string) => listener.sum("audio in", name);
  return (samples("concealedSamples") - samples("silentConcealedSamples")) / samples("totalSamplesReceived");
}

export function jitterBuffer(listener: Interval): string {
  const delay = listener.sum("audio in", "jitterBufferDelay") / listener.sum("audio in", "jitterBufferEmittedCount");
  return `jitter buffer ${fixed(1000 * delay)} ms`;
}

/** Lists each layer's count separately, because one request can yield a keyframe in every layer. */
export function keyframes(sender: Interval): string {
  if (Number.isNaN(sender.sum("video out", "keyFramesEncoded"))) {
    return `${fixed(sender.sum("video out", "pliCount"))} keyframe requests`;
  }
  return `${sender.each("video out", "keyFramesEncoded").join(" + ") || 0} keyframes`;
}

export function sent(sender: Interval): string {
  const layers = sender.active("video out", "framesEncoded").map(({ frameHeight = NaN }) => frameHeight);
  const heights = layers.sort((a, b) => a - b).map((height) => `${fixed(height)}p`);
  return `sends ${fixed(sender.kilobitsPerSecond("video out"))} kbit/s (${heights.join(", ") || "no frames"})`;
}

/** `delays` has one entry per page turn, in milliseconds, or undefined for a page that was never displayed. */
export function pages(delays: (number | undefined)[]): string {
  const shown = delays.filter((delay) => delay !== undefined);
  const range = [Math.min(...shown), Math.max(...shown)].map((delay) => fixed(delay / 1000, 1));
  return `${shown.length} of ${delays.length} pages${shown.length > 0 ? ` after ${range.join(" to ")} s` : ""}`;
}
