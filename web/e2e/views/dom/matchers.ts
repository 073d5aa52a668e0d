import { computeAccessibleName } from "dom-accessibility-api";
import { expect } from "vitest";
import { contains, eventually, textOf, type Locator, type Text } from "./locator.ts";
import type { Page } from "./page.ts";
import { isShown } from "./top-layer.ts";

/** Playwright's assertions of the same names. Each waits until it holds. */
interface LocatorMatchers {
  toHaveCount(count: number): Promise<void>;
  /** Styles are not applied, so this cannot see an element that only CSS hides. */
  toBeVisible(): Promise<void>;
  toBeChecked(): Promise<void>;
  toBeEnabled(): Promise<void>;
  toBeFocused(): Promise<void>;
  toHaveValue(value: Text): Promise<void>;
  toHaveAttribute(name: string, value: Text): Promise<void>;
  toHaveAccessibleName(name: Text): Promise<void>;
  /** With a list, each element has its text. */
  toHaveText(text: Text | Text[]): Promise<void>;
  /** With a list, some of the elements contain these texts, in order. */
  toContainText(text: Text | Text[]): Promise<void>;
  toHaveURL(url: Text): Promise<void>;
}

declare module "vitest" {
  // eslint-disable-next-line @typescript-eslint/no-empty-object-type -- it merges with Vitest's interface
  interface Assertion extends LocatorMatchers {}
}

const equals = (text: string, wanted: Text) => (typeof wanted === "string" ? text === wanted : wanted.test(text));

/** Makes a matcher from a function that reads a locator, and one that judges what it has read. */
function retrying<Target extends Locator, Value, Args extends unknown[]>(
  read: (locator: Target, ...args: Args) => Value,
  holds: (value: Value, ...args: Args) => boolean,
) {
  return async function (this: { isNot: boolean }, locator: Target, ...args: Args) {
    const wanted = !this.isNot;
    try {
      await eventually(() => {
        const value = read(locator, ...args);
        if (holds(value, ...args) === wanted) return;
        throw new Error(`${locator.description}: ${JSON.stringify(value)}, checked against ${args.join(" ")}`);
      });
      return { pass: wanted, message: () => "" };
    } catch (error) {
      return { pass: !wanted, message: () => (error as Error).message };
    }
  };
}

const state = (read: (element: HTMLElement) => boolean) => retrying((locator) => read(locator.only()), Boolean);

const property = (read: (element: HTMLElement) => string) =>
  retrying((locator, _: Text) => read(locator.only()), equals);

const texts = (locator: Locator, wanted: Text | Text[]) =>
  (Array.isArray(wanted) ? locator.elements() : [locator.only()]).map(textOf);

expect.extend({
  toHaveCount: retrying(
    (locator: Locator, _: number) => locator.elements().length,
    (found, count) => found === count,
  ),
  toBeVisible: state(isShown),
  toBeChecked: state((element) => (element as HTMLInputElement).checked),
  toBeEnabled: state((element) => !element.matches(":disabled, [aria-disabled=true]")),
  toBeFocused: state((element) => element === element.ownerDocument.activeElement),
  toHaveValue: property((element) => (element as HTMLInputElement).value),
  toHaveAccessibleName: property(computeAccessibleName),
  toHaveAttribute: retrying(
    (locator: Locator, name: string, _: Text) => locator.only().getAttribute(name),
    (found, _, value) => found !== null && equals(found, value),
  ),
  toHaveText: retrying(texts, (found, text) => {
    const wanted = [text].flat();
    return found.length === wanted.length && wanted.every((one, i) => equals(found[i]!, one));
  }),
  toContainText: retrying(texts, (found, text) => {
    const missing = [text].flat();
    for (const one of found) if (missing[0] !== undefined && contains(one, missing[0])) missing.shift();
    return missing.length === 0;
  }),
  toHaveURL: retrying((page: Page, _: Text) => page.window.location.href, equals),
});
