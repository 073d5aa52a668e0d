/** How an element is displayed. */
export interface Display {
  /** In device pixels. */
  readonly height: number;
  readonly visible: boolean;
}

/**
 * Reports an element's height, and whether the user can see it: not if it is scrolled out of view, in a hidden page,
 * behind a full-screen element or in an inert part of the page. Returns the function that stops it.
 */
export function observeDisplay(element: HTMLElement, report: (display: Display) => void): () => void {
  // The element may be in a picture-in-picture window, which stays visible while the page is hidden.
  const page = element.ownerDocument;
  const view = page.defaultView ?? window;
  let intersecting = false;
  const read = () => {
    const covered = element.closest("[inert]") !== null || page.fullscreenElement?.contains(element) === false;
    const floating = element.contains(page.pictureInPictureElement ?? null);
    const height = element.offsetHeight * view.devicePixelRatio;
    report({ height, visible: floating || (intersecting && !page.hidden && !covered) });
  };
  const intersections = new view.IntersectionObserver((entries) => {
    intersecting = entries.at(-1)?.isIntersecting ?? intersecting;
    read();
  });
  const sizes = new view.ResizeObserver(read);
  const inertness = new view.MutationObserver(read);
  intersections.observe(element);
  sizes.observe(element);
  for (let parent = element.parentElement; parent; parent = parent.parentElement)
    inertness.observe(parent, { attributeFilter: ["inert"] });
  const stop = new AbortController();
  for (const event of ["visibilitychange", "fullscreenchange", "enterpictureinpicture", "leavepictureinpicture"])
    page.addEventListener(event, read, { capture: true, signal: stop.signal });
  // Zooming changes the pixel ratio.
  view.addEventListener("resize", read, { signal: stop.signal });
  // The observers are idle in a hidden page.
  if (page.pictureInPictureElement) read();
  return () => {
    for (const observer of [intersections, sizes, inertness]) observer.disconnect();
    stop.abort();
  };
}
