import type { Attachment } from "svelte/attachments";
import type { Point } from "./corner";

/** Pointer travel in pixels before a drag starts. */
const dragThreshold = 6;

export interface DragHandlers {
  /** The position at drag start. */
  from: () => Point;
  /** Called on each move. */
  to: (at: Point) => void;
  /** Called on release, with the speed in CSS pixels per millisecond. */
  end: (at: Point, speed: Point) => void;
  key: (event: KeyboardEvent) => void;
}

/** Makes an element draggable by pointer, and movable by keys while it contains the focus. Its children stay clickable. */
export function draggable(handlers: DragHandlers): Attachment<HTMLElement> {
  return (element) => {
    const listening = new AbortController();
    const { signal } = listening;
    let drag: { id: number; pointer: Point; origin: Point } | undefined;
    let moved = false;
    let last = { at: { x: 0, y: 0 }, time: 0, speed: { x: 0, y: 0 } };

    element.addEventListener(
      "pointerdown",
      (event) => {
        if (event.button !== 0) return;
        drag = { id: event.pointerId, pointer: { x: event.clientX, y: event.clientY }, origin: handlers.from() };
        moved = false;
        last = { at: drag.origin, time: event.timeStamp, speed: { x: 0, y: 0 } };
      },
      { signal },
    );

    // Listen on the window, since the first move may leave the element.
    window.addEventListener(
      "pointermove",
      (event) => {
        if (event.pointerId !== drag?.id) return;
        const by = { x: event.clientX - drag.pointer.x, y: event.clientY - drag.pointer.y };
        if (!moved && Math.hypot(by.x, by.y) < dragThreshold) return;
        if (!moved) element.setPointerCapture(event.pointerId);
        moved = true;
        const at = { x: drag.origin.x + by.x, y: drag.origin.y + by.y };
        const elapsed = Math.max(1, event.timeStamp - last.time);
        // Average with the previous speed to smooth out event jitter.
        const speed = {
          x: ((at.x - last.at.x) / elapsed + last.speed.x) / 2,
          y: ((at.y - last.at.y) / elapsed + last.speed.y) / 2,
        };
        last = { at, time: event.timeStamp, speed };
        handlers.to(at);
      },
      { signal },
    );

    const release = (event: PointerEvent) => {
      if (event.pointerId !== drag?.id) return;
      drag = undefined;
      if (!moved) return;
      const rested = event.timeStamp - last.time > 100;
      handlers.end(last.at, rested ? { x: 0, y: 0 } : last.speed);
    };
    window.addEventListener("pointerup", release, { signal });
    window.addEventListener("pointercancel", release, { signal });
    // Suppress the click that ends a drag.
    element.addEventListener(
      "click",
      (event) => {
        if (!moved) return;
        moved = false;
        event.preventDefault();
        event.stopPropagation();
      },
      { signal, capture: true },
    );
    element.addEventListener("keydown", handlers.key, { signal });
    return () => listening.abort();
  };
}
