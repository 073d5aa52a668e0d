export interface Layout {
  columns: number;
  /** Width of a tile, CSS pixels. */
  tile: number;
  /** A tile's aspect ratio, excluding the caption. */
  aspect: number;
  density: "roomy" | "medium" | "compact";
}

/** The aspect ratio of the round avatar. */
export const portraitAspect = 1;
/** Camera tiles are 16:9, or 4:3 if that makes them larger. */
const cameraAspects = [16 / 9, 4 / 3];
/** The caption's height. */
export const caption = 36;

/** A tile's height including its caption. */
export const rowHeight = (tile: number, aspect = portraitAspect) => tile / aspect + caption;
/** Gaps between tiles, wide enough for two speaking rings and a space between them. */
export const gaps = (width: number) => (width < 520 ? { column: 20, row: 8 } : { column: 22, row: 12 });
/** Maximum tile widths in CSS pixels. */
const maxTileWidth = { portraits: 200, videos: 800 };

/** Whether a screen share is beside or above the tiles, and its extent on that axis in CSS pixels. */
export interface Split {
  beside: boolean;
  screen: number;
}

/** The margins and caption height of a screen share, in CSS pixels. */
export const screenMargin = { width: 24, height: 6, caption: 32 };
/** Minimum space for tiles next to a screen share: one row or one column. */
const minRowHeight = 122;
const minColumnWidth = (width: number) => Math.min(200, Math.max(108, width * 0.12));

/** The width of a screen share fitted into an area, in CSS pixels. */
export function screenWidth(aspect: number, width: number, height: number): number {
  const { width: sides, height: above, caption } = screenMargin;
  return Math.max(0, Math.min(width - sides, (height - above - caption) * aspect));
}

/** Gives a screen share with this aspect ratio as much of the stage as possible, and the tiles the rest. */
export function splitFor(aspect: number, width: number, height: number): Split {
  const column = minColumnWidth(width);
  const beside = screenWidth(aspect, width - column, height);
  const above = screenWidth(aspect, width, height - minRowHeight);
  const { width: sides, height: top, caption } = screenMargin;
  if (beside >= above) return { beside: true, screen: Math.round(beside + sides) };
  return { beside: false, screen: Math.round(above / aspect + top + caption) };
}

/** How many tiles are visible without scrolling. */
export function visibleCount({ columns, tile, aspect }: Layout, width: number, height: number): number {
  const { row } = gaps(width);
  return columns * Math.max(1, Math.floor((height + row + 1) / (rowHeight(tile, aspect) + row)));
}

/**
 * Chooses the column count and the largest tile size that fits everyone. Below a legible size, the stage scrolls
 * instead. Sizes are in CSS pixels.
 */
export function layoutFor(
  people: number,
  width: number,
  height: number,
  content: keyof typeof maxTileWidth = "portraits",
): Layout {
  const narrow = width < 520;
  const { column: gap, row } = gaps(width);
  const aspects = content === "portraits" ? [portraitAspect] : cameraAspects;
  const candidates = [];
  for (const aspect of aspects) {
    for (let columns = 1; columns <= Math.max(1, people); columns++) {
      const rows = Math.max(1, Math.ceil(people / columns));
      const tile = Math.min(
        maxTileWidth[content],
        (width - (columns - 1) * gap) / columns,
        ((height - (rows - 1) * row) / rows - caption) * aspect,
      );
      // The side of a square of the same area compares tiles of different shapes.
      candidates.push({ columns, tile, aspect, side: tile / Math.sqrt(aspect), empty: rows * columns - people });
    }
  }
  const most = Math.max(...candidates.map(({ side }) => side));
  // Among similar sizes, prefer the fullest last row, then the stage's longer axis.
  const along = width > height ? -1 : 1;
  let best = candidates
    .filter(({ side }) => side > most - 6)
    .sort((a, b) => a.empty - b.empty || along * (a.columns - b.columns) || b.side - a.side)[0]!;
  // Shrink tiles to avoid scrolling, but use larger ones if it is unavoidable.
  const smallest = 72;
  const scrolled = narrow ? 72 : 84;
  if (best.side < smallest) {
    const [aspect] = aspects as [number];
    const least = scrolled * Math.sqrt(aspect);
    const columns = Math.max(1, Math.floor((width + gap) / (least + gap)));
    const tile = Math.min(narrow ? maxTileWidth[content] : least * 1.15, (width - (columns - 1) * gap) / columns);
    best = { ...best, columns, tile, aspect };
  }
  const tile = Math.max(48, Math.floor(best.tile));
  return {
    columns: best.columns,
    tile,
    aspect: best.aspect,
    density: tile >= 168 ? "roomy" : tile >= 112 ? "medium" : "compact",
  };
}

/** The width of a pinned tile in an area, in CSS pixels. */
export function largeTile(aspect: number, width: number, height: number): number {
  return Math.max(48, Math.floor(Math.min(width, (height - caption) * aspect)));
}
