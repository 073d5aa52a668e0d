import type { Attachment } from "svelte/attachments";

/** The minimum horizontal travel in CSS pixels, and its minimum ratio to vertical travel. */
const minDistance = 56;
const minRatio = 1.7;

/** Reports horizontal swipes. Ignores those on horizontal scrollers, inputs and text selections. */
export function swipe(onswipe: (direction: "left" | "right") => void): Attachment<HTMLElement> {
  return (element) => {
    let start: { x: number; y: number } | null = null;
    const begin = (event: TouchEvent) => {
      const [touch] = event.touches;
      const busy = (event.target as Element).closest("input, textarea, pre, [data-testid=call-small]");
      start = event.touches.length === 1 && touch && !busy ? { x: touch.clientX, y: touch.clientY } : null;
    };
    const end = (event: TouchEvent) => {
      const [touch] = event.changedTouches;
      if (!start || !touch) return;
      const [dx, dy] = [touch.clientX - start.x, touch.clientY - start.y];
      start = null;
      if (Math.abs(dx) > minDistance && Math.abs(dx) > minRatio * Math.abs(dy) && !getSelection()?.toString())
        onswipe(dx < 0 ? "left" : "right");
    };
    element.addEventListener("touchstart", begin, { passive: true });
    element.addEventListener("touchend", end, { passive: true });
    return () => {
      element.removeEventListener("touchstart", begin);
      element.removeEventListener("touchend", end);
    };
  };
}
