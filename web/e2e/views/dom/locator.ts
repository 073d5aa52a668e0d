import { queryAllByLabelText, queryAllByRole, queryAllByText } from "@testing-library/dom";
import type { UserEvent } from "@testing-library/user-event";
import { vi } from "vitest";
import { isInert, isShown } from "./top-layer.ts";

export type Text = string | RegExp;

/** Retries until `check` does not throw. The timeout tolerates a busy machine. */
export const eventually = <T>(check: () => T): Promise<T> => vi.waitFor(check, { timeout: 60_000, interval: 20 });

export const textOf = (element: Element): string => element.textContent.replace(/\s+/gu, " ").trim();

export const contains = (text: string, part: Text): boolean =>
  typeof part === "string" ? text.includes(part) : part.test(text);

/**
 * The part of Playwright's locators that the tests use, so that a test moves between jsdom and Chromium almost
 * unchanged. An action waits until exactly one element matches, and a user could operate it.
 */
export class Locator {
  constructor(
    readonly description: string,
    readonly elements: () => HTMLElement[],
    private readonly user: () => UserEvent,
  ) {}

  /** Throws unless exactly one element matches now. */
  only(): HTMLElement {
    const [element, ...more] = this.elements();
    if (element && more.length === 0) return element;
    throw new Error(`${this.description} matches ${this.elements().length} elements`);
  }

  locator(selector: string): Locator {
    return this.#within(selector, (parent) => [...parent.querySelectorAll<HTMLElement>(selector)]);
  }

  getByTestId(id: string): Locator {
    return this.locator(`[data-testid="${id}"]`);
  }

  getByRole(role: string, { name = "" }: { name?: Text } = {}): Locator {
    const options = { hidden: true, name: (found: string) => contains(found.replace(/\s+/gu, " "), name) };
    return this.#within(`${role} ${name}`, (parent) => queryAllByRole(parent, role, options).filter(isShown));
  }

  getByText(text: string): Locator {
    return this.#within(text, (parent) => queryAllByText(parent, text, { exact: false }));
  }

  getByLabel(label: string): Locator {
    return this.#within(label, (parent) => queryAllByLabelText(parent, label, { exact: false }));
  }

  filter({ hasText }: { hasText: Text }): Locator {
    return this.#derive(`with ${hasText}`, (all) => all.filter((element) => contains(textOf(element), hasText)));
  }

  first(): Locator {
    return this.#derive("first", (all) => all.slice(0, 1));
  }

  last(): Locator {
    return this.#derive("last", (all) => all.slice(-1));
  }

  or(other: Locator): Locator {
    return this.#derive(`or ${other.description}`, (all) => [...all, ...other.elements()]);
  }

  async getAttribute(name: string): Promise<string | null> {
    return (await eventually(() => this.only())).getAttribute(name);
  }

  async inputValue(): Promise<string> {
    return ((await eventually(() => this.only())) as HTMLInputElement).value;
  }

  async click({ button }: { button?: "right" } = {}): Promise<void> {
    await this.user().pointer({ target: await this.#operable(), keys: button ? "[MouseRight]" : "[MouseLeft]" });
  }

  async check(checked = true): Promise<void> {
    const box = (await this.#operable()) as HTMLInputElement;
    if (box.checked !== checked) await this.user().click(box);
  }

  uncheck(): Promise<void> {
    return this.check(false);
  }

  /** Replaces the value with one `input` event. */
  async fill(text: string): Promise<void> {
    const field = (await this.#operable()) as HTMLInputElement;
    field.focus();
    field.value = text;
    field.dispatchEvent(new field.ownerDocument.defaultView!.InputEvent("input", { bubbles: true }));
  }

  press(key: string): Promise<void> {
    return this.pressSequentially(`{${key}}`);
  }

  async pressSequentially(keys: string): Promise<void> {
    (await this.#operable()).focus();
    await this.user().keyboard(keys);
  }

  async selectOption(choice: string | { label: string } | { index: number }): Promise<void> {
    const isChosen = ({ value, text, index }: HTMLOptionElement) => {
      if (typeof choice === "string") return value === choice;
      return "label" in choice ? text === choice.label : index === choice.index;
    };
    const select = (await this.#operable()) as HTMLSelectElement;
    const option = [...select.options].find(isChosen);
    if (!option) throw new Error(`${this.description} has no option ${JSON.stringify(choice)}`);
    await this.user().selectOptions(select, option);
  }

  #operable(): Promise<HTMLElement> {
    return eventually(() => {
      const element = this.only();
      if (!isShown(element)) throw new Error(`${this.description} is hidden`);
      if (isInert(element)) throw new Error(`${this.description} is inert`);
      if (element.matches(":disabled, [aria-disabled=true]")) throw new Error(`${this.description} is disabled`);
      return element;
    });
  }

  #within(step: string, find: (parent: HTMLElement) => HTMLElement[]): Locator {
    return this.#derive(step, (parents) => parents.flatMap(find));
  }

  #derive(step: string, select: (elements: HTMLElement[]) => HTMLElement[]): Locator {
    return new Locator(`${this.description} › ${step}`, () => select(this.elements()), this.user);
  }
}
