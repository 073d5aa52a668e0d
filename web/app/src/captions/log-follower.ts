/** Milliseconds per line while rolling, which is about twice as fast as speech on a phone. */
const stepMs = 1200;
/** With more than so many lines to go, each step is longer, so that the log does not fall behind. */
const maxSteps = 6;

const sizeOf = ({ clientWidth, clientHeight }: HTMLElement) => `${clientWidth}x${clientHeight}`;
const hiddenBelow = ({ scrollHeight, scrollTop, clientHeight }: HTMLElement) => scrollHeight - scrollTop - clientHeight;

/**
 * Keeps a log of captions at its end, unless the user has scrolled back. New rows that do not fit are shown from their
 * start, and then roll by at reading speed.
 */
export class LogFollower {
  readonly #log: HTMLElement;
  readonly #seen = new WeakSet<Element>();
  readonly #observer = new ResizeObserver(() => this.update());
  #following = true;
  #rolling: ReturnType<typeof setTimeout> | undefined;
  /** The size and position after the last update. Scrolling that a resize or this class causes is not the user's. */
  #size = "";
  #top = 0;

  constructor(log: HTMLElement) {
    this.#log = log;
    for (const row of log.children) this.#seen.add(row);
    this.#observer.observe(log);
    log.addEventListener("scroll", () => {
      if (sizeOf(log) !== this.#size || log.scrollTop === this.#top) return;
      this.#top = log.scrollTop;
      this.#stop();
      this.#following = hiddenBelow(log) < 24;
    });
  }

  /** Call it after the rows have changed. */
  update(): void {
    const log = this.#log;
    const rows = [...log.children];
    const first = rows.find((row) => !this.#seen.has(row));
    for (const row of rows) this.#seen.add(row);
    const toFirst = first ? first.getBoundingClientRect().top - log.getBoundingClientRect().top : Infinity;
    if (this.#following && this.#rolling === undefined) this.#advance(Math.max(toFirst, 0));
    this.#size = sizeOf(log);
    this.#top = log.scrollTop;
  }

  close(): void {
    this.#stop();
    this.#observer.disconnect();
  }

  #advance(pixels: number): void {
    const log = this.#log;
    const line = parseFloat(getComputedStyle(log).lineHeight);
    // A rest of less than a line is only padding.
    const rolls = hiddenBelow(log) - pixels > line / 2;
    log.scrollTop += rolls ? pixels : hiddenBelow(log);
    this.#top = log.scrollTop;
    const step = () => this.#advance(line * Math.ceil(hiddenBelow(log) / line / maxSteps));
    this.#rolling = rolls ? setTimeout(step, stepMs) : undefined;
  }

  #stop(): void {
    clearTimeout(this.#rolling);
    this.#rolling = undefined;
  }
}
