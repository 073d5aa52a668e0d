import type { DOMWindow } from "jsdom";

const VIEWPORT = { width: 1280, height: 800 };

/** Evaluates a media query for a computer with a mouse, a light theme and reduced motion. */
function matches(query: string): boolean {
  const holds = (condition: string) => {
    const [, bound, side, pixels] = /(min|max)-(width|height): *(\d+)px/.exec(condition) ?? [];
    if (!bound) return /hover: *hover|pointer: *fine|reduced-motion: *reduce/.test(condition);
    const size = VIEWPORT[side as keyof typeof VIEWPORT];
    return bound === "min" ? size >= Number(pixels) : size <= Number(pixels);
  };
  return query.split(/,| or /).some((alternative) => alternative.split(" and ").every(holds));
}

/** Reports no change, since no size changes. */
class IdleObserver {
  observe(): void {}
  unobserve(): void {}
  disconnect(): void {}
}

/** Adds what needs a layout engine. Every element is as large as the window, and style sheets are never applied. */
export function installLayout(window: DOMWindow): void {
  /** Finishes at once. */
  function animate() {
    const animation = { onfinish: () => {}, cancel: () => window.clearTimeout(timer) };
    const timer = window.setTimeout(() => animation.onfinish());
    return animation;
  }
  Object.assign(window, {
    innerWidth: VIEWPORT.width,
    innerHeight: VIEWPORT.height,
    matchMedia: (query: string) => Object.assign(new window.EventTarget(), { matches: matches(query) }),
    ResizeObserver: IdleObserver,
    IntersectionObserver: IdleObserver,
    CSS: { escape: (text: string) => text.replace(/[^\w-]/gu, "\\$&") },
    scrollTo: () => {},
    visualViewport: null,
  });
  Object.assign(window.Element.prototype, {
    scrollTo: () => {},
    scrollIntoView: () => {},
    animate,
    getAnimations: () => [],
  });
  Object.defineProperties(window.Element.prototype, {
    clientWidth: { value: VIEWPORT.width },
    clientHeight: { value: VIEWPORT.height },
  });
  Object.assign(window.document, { hasFocus: () => true, fonts: { ready: Promise.resolve() } });
  new window.MutationObserver((changes) => {
    for (const link of changes.flatMap(({ addedNodes }) => [...addedNodes])) {
      link.dispatchEvent(new window.Event("load"));
    }
  }).observe(window.document.head, { childList: true });
}
