import type { DOMWindow } from "jsdom";

/** jsdom knows neither `:modal` nor `:popover-open`, so attributes of the same names stand in for them. */
const withoutPseudoClasses = (selector: string) => selector.replace(/:(modal|popover-open)/g, "[data-$1]");

/**
 * Adds modal dialogs and popovers, as far as the app uses them: opening, closing, Escape and light dismiss
 * (https://html.spec.whatwg.org/multipage/interactive-elements.html#the-dialog-element and popover.html).
 */
export function installTopLayer(window: DOMWindow): void {
  const { document, Document, Element, Event, HTMLDialogElement, HTMLElement } = window;
  const opened = new Set<HTMLElement>();
  const newestFirst = () => [...opened].filter(({ isConnected }) => isConnected).reverse();
  const autoPopovers = () => newestFirst().filter((element) => ["", "auto"].includes(element.getAttribute("popover")!));
  const openers = new WeakMap<HTMLDialogElement, Element | null>();
  const queue = (target: EventTarget, event: Event) => window.setTimeout(() => target.dispatchEvent(event));

  for (const prototype of [Document.prototype, Element.prototype]) {
    for (const name of ["querySelector", "querySelectorAll", "matches", "closest"]) {
      const query = Reflect.get(prototype, name) as ((this: Node, selector: string) => unknown) | undefined;
      if (!query) continue;
      Reflect.set(prototype, name, function (this: Node, selector: string) {
        return query.call(this, withoutPseudoClasses(selector));
      });
    }
  }

  HTMLDialogElement.prototype.showModal = function () {
    for (const popover of autoPopovers()) if (!popover.contains(this)) popover.hidePopover();
    openers.set(this, document.activeElement);
    opened.add(this);
    this.open = true;
    this.toggleAttribute("data-modal", true);
    this.querySelector<HTMLElement>("[autofocus], button, input, select, textarea")?.focus();
  };
  HTMLDialogElement.prototype.close = function () {
    if (!opened.delete(this)) return;
    this.open = false;
    this.removeAttribute("data-modal");
    const opener = openers.get(this);
    if (opener instanceof HTMLElement) opener.focus();
    queue(this, new Event("close"));
  };
  HTMLElement.prototype.showPopover = function () {
    opened.add(this);
    this.toggleAttribute("data-popover-open", true);
    queue(this, Object.assign(new Event("toggle"), { newState: "open" }));
  };
  HTMLElement.prototype.hidePopover = function () {
    if (!opened.delete(this)) return;
    this.removeAttribute("data-popover-open");
    // Removing a popover hides it without events (HTML Standard, "HTML element removing steps").
    if (this.isConnected) queue(this, Object.assign(new Event("toggle"), { newState: "closed" }));
  };

  function requestClose(): void {
    const top = newestFirst().find((element) => element.getAttribute("popover") !== "manual");
    if (!(top instanceof HTMLDialogElement)) top?.hidePopover();
    else if (top.dispatchEvent(new Event("cancel", { cancelable: true }))) top.close();
  }
  window.addEventListener(
    "keydown",
    (event) => {
      // The microtask runs after all listeners, since a script dispatches the event.
      if (event.key === "Escape") queueMicrotask(() => event.defaultPrevented || requestClose());
    },
    { capture: true },
  );
  window.addEventListener(
    "pointerdown",
    ({ target }) => {
      for (const popover of autoPopovers()) if (!popover.contains(target as Node)) popover.hidePopover();
    },
    { capture: true },
  );
}

/** Whether an element is shown, apart from its styles. */
export function isShown(element: Element): boolean {
  return !element.closest("[hidden], dialog:not([open]), [popover]:not([data-popover-open])");
}

/** Whether an element is inert, or behind a modal dialog. */
export function isInert(element: Element): boolean {
  const modals = [...element.ownerDocument.querySelectorAll("[data-modal]")];
  const isCovered = modals.length > 0 && !modals.some((modal) => modal.contains(element));
  return isCovered || element.closest("[inert]") !== null;
}
