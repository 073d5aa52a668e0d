import type { LoadSample, NodeStatus } from "@hubbub/client";

export const hour = 3_600_000;
const interval = 30_000;

export interface Point {
  readonly time: number;
  readonly value: number;
}

/**
 * Combines a measure of all nodes, oldest first. Nodes sample at different moments, so samples are aligned to steps
 * before the newest one.
 */
export function combine(
  nodes: readonly Pick<NodeStatus, "history">[],
  measure: Exclude<keyof LoadSample, "time">,
  how: "sum" | "max",
): Point[] {
  const newest = Math.max(...nodes.map(({ history }) => history.at(-1)?.time ?? 0));
  const values = new Map<number, number>();
  for (const { history } of nodes) {
    const last = history.at(-1)?.time ?? 0;
    const behind = Math.max(0, Math.floor((newest - last - 1_000) / interval));
    for (const sample of history) {
      const step = behind + Math.round((last - sample.time) / interval);
      const others = values.get(step) ?? 0;
      values.set(step, how === "sum" ? others + sample[measure] : Math.max(others, sample[measure]));
    }
  }
  return [...values].sort(([a], [b]) => b - a).map(([step, value]) => ({ time: newest - step * interval, value }));
}

/** SVG polyline points for the hour up to the last point, in a box of 100 by 100 whose top is `top`. */
export function polyline(points: readonly Point[], top: number): string {
  const end = points.at(-1)?.time ?? 0;
  return points
    .map(
      ({ time, value }) =>
        `${(100 - ((end - time) / hour) * 100).toFixed(1)},${(100 - (value / top) * 100).toFixed(1)}`,
    )
    .join(" ");
}
