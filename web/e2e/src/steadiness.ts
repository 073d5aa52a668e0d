import type { Locator } from "@playwright/test";

/** Largest layout shift in any painted frame, in CSS pixels. */
export interface Moved {
  text: string;
  by: number;
}

/** Tracks the positions of the visible chat messages. Messages that scroll into view later are ignored. */
export async function watchTexts(log: Locator): Promise<{ moved: () => Promise<Moved[]> }> {
  const watch = await log.evaluateHandle((log) => {
    const box = log.getBoundingClientRect();
    const seen = [...log.querySelectorAll<HTMLElement>("[data-key]")].filter((element) => {
      const { top, bottom } = element.getBoundingClientRect();
      return bottom > box.top && top < box.bottom;
    });
    const places = seen.map((element) => ({
      key: element.dataset["key"]!,
      text: element.innerText.slice(0, 40),
      top: element.getBoundingClientRect().top,
      by: 0,
    }));
    let frame = 0;
    let frames = 0;
    const read = () => {
      frames++;
      for (const place of places) {
        const element = log.querySelector(`[data-key="${CSS.escape(place.key)}"]`);
        const by = element ? element.getBoundingClientRect().top - place.top : Infinity;
        if (Math.abs(by) > Math.abs(place.by)) place.by = by;
      }
    };
    // This observer fires after the page's own observers and before paint.
    const next = () => {
      const observer = new ResizeObserver(() => {
        observer.disconnect();
        read();
      });
      observer.observe(log);
      frame = requestAnimationFrame(next);
    };
    next();
    return {
      async moved() {
        const enough = frames + 2;
        while (frames < enough) await new Promise(requestAnimationFrame);
        cancelAnimationFrame(frame);
        return places.filter(({ by }) => Math.abs(by) >= 1).map(({ text, by }) => ({ text, by }));
      },
    };
  });
  return { moved: () => watch.evaluate((watch) => watch.moved()) };
}
