import { narrow } from "./narrow";
import { pageHistory } from "./page-history";

/**
 * Lets Back close a menu, sheet, popover or dialog on a phone or tablet, until the returned function is called. Without
 * `close`, Back does nothing meanwhile. `test/layers.test.ts` fails for a layer that does not call this.
 *
 * A computer keeps its Forward history, and a frame leaves the history to the page that embeds it.
 */
export function closeOnBack(close: (() => void) | undefined): () => void {
  const isHandheld = matchMedia(`${narrow}, (pointer: coarse)`).matches;
  const isFramed = window.parent !== window;
  if (!isHandheld || isFramed) return () => {};
  return pageHistory().open(() => {
    close?.();
    return close ? "closed" : "stays";
  });
}
