import type { Attachment } from "svelte/attachments";

/** Each update that changes a ring costs the main thread a frame. Syllables last about twice this long. */
const intervalMs = 100;
/** Levels are rounded to this many steps, so that a steady voice changes nothing. */
const steps = 4;

/** Sizes the rings of those who speak by their audio level. Its timer runs only while one is attached and the page is visible. */
export class SpeakingRings {
  readonly #levelOf: (id: string) => number;
  readonly #rings = new Set<{ id: string; element: HTMLElement; shown?: number }>();
  readonly #reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");
  #timer: ReturnType<typeof setInterval> | undefined;

  constructor(levelOf: (id: string) => number) {
    this.#levelOf = levelOf;
  }

  /** Attach it only while the participant speaks. It sets `opacity` and `transform`, and resets both afterwards. */
  attach(id: string): Attachment<HTMLElement> {
    return (element) => {
      const ring = { id, element };
      this.#rings.add(ring);
      document.addEventListener("visibilitychange", this.#schedule);
      this.#schedule();
      return () => {
        this.#rings.delete(ring);
        element.style.opacity = element.style.transform = "";
        if (this.#rings.size === 0) document.removeEventListener("visibilitychange", this.#schedule);
        this.#schedule();
      };
    };
  }

  readonly #schedule = () => {
    if (this.#rings.size > 0 && !document.hidden) this.#timer ??= setInterval(this.#draw, intervalMs);
    else this.#timer = void clearInterval(this.#timer);
  };

  readonly #draw = () => {
    for (const ring of this.#rings) {
      // Speech levels cluster low; the square root spreads them out.
      const shown = Math.round(steps * Math.sqrt(Math.min(1, Math.max(0, this.#levelOf(ring.id))))) / steps;
      if (shown === ring.shown) continue;
      ring.shown = shown;
      ring.element.style.opacity = String(0.25 + 0.75 * shown);
      if (!this.#reducedMotion.matches) ring.element.style.transform = `scale(${(0.96 + 0.04 * shown).toFixed(2)})`;
    }
  };
}
