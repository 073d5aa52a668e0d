import type { WatchedVideo } from "@hubbub/client";

/** A place in the page that shows a remote video, or would if it were on. */
export interface View {
  readonly participant: string;
  readonly source: WatchedVideo["source"];
  /** Whether it is the enlarged or pinned one. */
  readonly large: boolean;
  /** In device pixels. */
  readonly height: number;
  /** False during the grace period after it went out of sight. */
  readonly visible: boolean;
}

/** Heights are rounded to this, so that a layout that settles does not change the list with every pixel. */
const heightStep = 20;
/** A screen's layers differ in frame rate more than in size, so only a thumbnail, up to this height, limits them. */
const screenThumbnail = 240;

/**
 * Returns the list for `watch`: the enlarged video, screens, then cameras in the order of `speakers`. Videos that have
 * just gone out of sight follow. Last come those that are off, so that they start without a round trip.
 */
export function watchOrder(
  views: readonly View[],
  speakers: readonly string[],
  isOn: (view: View) => boolean,
): WatchedVideo[] {
  const rank = (view: View) => [
    Number(!isOn(view)),
    Number(!view.visible),
    Number(!view.large),
    Number(view.source !== "screen"),
    isOn(view) && speakers.includes(view.participant) ? speakers.indexOf(view.participant) : speakers.length,
  ];
  const sorted = views
    .map((view) => ({ view, rank: rank(view) }))
    .sort(
      (a, b) =>
        (a.rank.map((value, i) => value - (b.rank[i] ?? 0)).find(Boolean) ?? 0) ||
        a.view.participant.localeCompare(b.view.participant),
    );
  const videos = new Map<string, View>();
  for (const { view } of sorted) {
    const key = `${view.source} ${view.participant}`;
    const first = videos.get(key);
    if (!first) videos.set(key, view);
    else if (view.visible === first.visible && view.height > first.height) videos.set(key, view);
  }
  return [...videos.values()].map(({ participant, source, height }) =>
    source === "screen" && height > screenThumbnail
      ? { participant, source }
      : { participant, source, maxHeight: Math.max(1, Math.round(height / heightStep)) * heightStep },
  );
}
