import { expect, type Locator, type Page } from "@playwright/test";

/** In CSS pixels of the page. */
export interface Box {
  x: number;
  y: number;
  width: number;
  height: number;
}

export async function boxOf(what: Locator): Promise<Box> {
  const box = await what.boundingBox();
  if (!box) throw new Error(`${what} is not on the page`);
  return box;
}

export function overlap(a: Box, b: Box): boolean {
  const apart = a.x + a.width <= b.x || b.x + b.width <= a.x || a.y + a.height <= b.y || b.y + b.height <= a.y;
  return !apart;
}

/** Waits until two elements are side by side at the same height. */
export async function expectSideBySide(a: Locator, b: Locator): Promise<void> {
  await expect
    .poll(
      async () => {
        const [first, second] = [await a.boundingBox(), await b.boundingBox()];
        return first && second && Math.abs(first.y - second.y) < 1 && !overlap(first, second);
      },
      { message: "the elements are side by side" },
    )
    .toBe(true);
}

/** Returns the fields and buttons that the next toast covers. Toasts expire, so the page measures it as soon as it appears. */
export async function coveredByToast(page: Page, act: () => Promise<void>): Promise<string[]> {
  const watch = await page.evaluateHandle(() => {
    const covered = new Promise<string[]>((resolve) => {
      new MutationObserver(async (_, observer) => {
        const toast = document.querySelector("[data-testid=toast]");
        if (!toast) return;
        observer.disconnect();
        await Promise.all(toast.getAnimations().map((animation) => animation.finished));
        const box = toast.getBoundingClientRect();
        const beneath = [...document.querySelectorAll("button, input, select, textarea")].filter((control) => {
          const { left, right, top, bottom } = control.getBoundingClientRect();
          return left < box.right && right > box.left && top < box.bottom && bottom > box.top;
        });
        resolve(beneath.map((control) => control.outerHTML.slice(0, 120)));
      }).observe(document.body, { subtree: true, childList: true });
    });
    return { covered };
  });
  await act();
  return watch.evaluate(({ covered }) => covered);
}

/** Returns the names and clipping edges that a speaking ring overlaps, including its shadow. */
export function coveredByRing(tile: Locator): Promise<string[]> {
  return tile.evaluate((element) => {
    const ring = element.querySelector(".glow")!;
    const { x, y, right, bottom } = ring.getBoundingClientRect();
    const shadows = [...getComputedStyle(ring).boxShadow.matchAll(/px (-?[\d.]+)px (-?[\d.]+)px(?:,|$)/g)];
    const beyond = Math.max(0, ...shadows.map(([, blur, spread]) => Number(blur) + Number(spread)));
    const found = [];
    for (const name of document.querySelectorAll("[data-testid=tile] .name")) {
      // The glyphs are shorter than the line box.
      const letters = name.getBoundingClientRect();
      const [top, end] = [letters.top + letters.height * 0.2, letters.bottom - letters.height * 0.2];
      if (letters.right > x - beyond && letters.left < right + beyond && end > y - beyond && top < bottom + beyond)
        found.push(`the name ${name.textContent}`);
    }
    const stage = element.closest("section")!.getBoundingClientRect();
    if (
      x - beyond < stage.left ||
      right + beyond > stage.right ||
      y - beyond < stage.top ||
      bottom + beyond > stage.bottom
    )
      found.push("the edge of the stage");
    return found;
  });
}
