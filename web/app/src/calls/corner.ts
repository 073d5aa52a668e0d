import type { Corner } from "../state/app/preferences.svelte";
import type { Size } from "../video/framing";

export interface Point {
  x: number;
  y: number;
}

/** Distance from the edges in CSS pixels. */
const margin = 14;
/** How far ahead a fling is projected. */
const flingMs = 140;

/** The top-left position of an element docked in a corner. */
export function cornerPosition(corner: Corner, container: Size, size: Size): Point {
  const [vertical, horizontal] = corner.split("-");
  return {
    x: horizontal === "left" ? margin : Math.max(margin, container.width - size.width - margin),
    y: vertical === "top" ? margin : Math.max(margin, container.height - size.height - margin),
  };
}

/** The corner that an element released at `at` snaps to. `speed` is in CSS pixels per millisecond. */
export function cornerNear(at: Point, speed: Point, container: Size, size: Size): Corner {
  const middle = { x: at.x + speed.x * flingMs + size.width / 2, y: at.y + speed.y * flingMs + size.height / 2 };
  return `${middle.y < container.height / 2 ? "top" : "bottom"}-${middle.x < container.width / 2 ? "left" : "right"}`;
}

/** The corner that an arrow key moves to; undefined for other keys. */
export function cornerByKey(corner: Corner, key: string): Corner | undefined {
  const [vertical, horizontal] = corner.split("-") as ["top" | "bottom", "left" | "right"];
  switch (key) {
    case "ArrowUp":
      return `top-${horizontal}`;
    case "ArrowDown":
      return `bottom-${horizontal}`;
    case "ArrowLeft":
      return `${vertical}-left`;
    case "ArrowRight":
      return `${vertical}-right`;
    default:
      return undefined;
  }
}
