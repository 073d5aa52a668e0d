/** Aspect ratio limits. */
const maxRatio = 2.2;
const minRatio = 0.6;

export interface Placed<T> {
  readonly item: T;
  /** The aspect ratio. */
  readonly ratio: number;
}

/** An image's clamped aspect ratio. The excess is cropped. */
export function ratioOf({ width = 4, height = 3 }: { width?: number; height?: number }): number {
  return Math.min(maxRatio, Math.max(minRatio, width / height || 4 / 3));
}

/**
 * Lays out images in order in equal-width rows of similar height, no taller than wide overall. It tries every
 * partition: 512 for ten images.
 */
export function mosaic<T extends { width?: number; height?: number }>(items: readonly T[]): Placed<T>[][] {
  const placed = items.map((item) => ({ item, ratio: ratioOf(item) }));
  if (placed.length < 2) return [placed];
  let best: Placed<T>[][] = [placed];
  let least = Infinity;
  for (let breaks = 0; breaks < 2 ** (placed.length - 1); breaks++) {
    const rows: Placed<T>[][] = [[]];
    placed.forEach((one, i) => {
      if (i > 0 && (breaks >> (i - 1)) & 1) rows.push([]);
      rows.at(-1)!.push(one);
    });
    const height = rows.reduce((sum, row) => sum + heightOf(row), 0);
    const cost =
      rows.reduce((sum, row) => sum + Math.log(heightOf(row) / ideal) ** 2, 0) / rows.length +
      Math.max(0, height - 1) ** 2;
    if (cost < least) [best, least] = [rows, cost];
  }
  return best;
}

/** The ideal row height as a fraction of its width. */
const ideal = 0.42;

function heightOf(row: readonly Placed<unknown>[]): number {
  return 1 / row.reduce((sum, { ratio }) => sum + ratio, 0);
}
