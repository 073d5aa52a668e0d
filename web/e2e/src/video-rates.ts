import type { VideoStats } from "./video-instrument.ts";

/** Milliseconds over which a rate is averaged. */
const WINDOW = 2_000;

/** The video that a page sends and receives in kbit/s, and the widths of the layers that it encodes. */
export async function videoRates(
  stats: () => Promise<VideoStats>,
): Promise<{ sent: number; received: number; widths: number[] }> {
  const [before, start] = [await stats(), performance.now()];
  await new Promise((resolve) => setTimeout(resolve, WINDOW));
  const after = await stats();
  const rate = (bytes: (of: VideoStats) => number) =>
    (8 * (bytes(after) - bytes(before))) / (performance.now() - start);
  // The idle screen has the same rids, and may have sent padding.
  const framesBefore = (rid: string) =>
    Math.max(0, ...before.sent.filter((layer) => layer.rid === rid).map(({ frames }) => frames));
  return {
    sent: rate(({ sent }) => sent.reduce((sum, { bytes }) => sum + bytes, 0)),
    received: rate(({ received }) => received.bytes),
    widths: after.sent.filter(({ rid, frames }) => frames > framesBefore(rid)).map(({ width }) => width),
  };
}
