import axe from "axe-core";
import type { Page } from "@playwright/test";
import { expect } from "./fixtures.ts";

/**
 * Returns readable axe violations of WCAG 2.2 AA and axe's best practices, or of the given rules. Toasts are unreadable
 * while they fade, so axe runs as soon as all animations have finished.
 */
export async function violations(page: Page, rules?: string[]): Promise<string[]> {
  if (await page.evaluate(() => !("axe" in window))) await page.evaluate(axe.source);
  return page.evaluate(async (rules) => {
    const { axe } = window as unknown as { axe: typeof import("axe-core") };
    const moving = () =>
      document
        .getAnimations()
        .filter(({ effect, playState }) => playState === "running" && effect?.getComputedTiming().endTime !== Infinity);
    for (let now = moving(); now.length > 0; now = moving())
      await Promise.all(now.map((animation) => animation.finished.catch(() => undefined)));
    const found = await axe.run(document, { resultTypes: ["violations"], ...(rules && { runOnly: rules }) });
    return found.violations.flatMap(({ id, help, nodes }) => nodes.map((node) => `${id}: ${help}: ${node.html}`));
  }, rules);
}

/** Checks both the light and the dark theme. */
export async function expectAccessible(page: Page): Promise<void> {
  for (const colorScheme of ["light", "dark"] as const) {
    await page.emulateMedia({ colorScheme });
    await expect(page.locator("html")).toHaveCSS("color-scheme", colorScheme);
    // The dark theme changes only colors.
    expect(await violations(page, colorScheme === "dark" ? ["color-contrast"] : undefined), colorScheme).toEqual([]);
  }
}
