import { isRoomKey, parseRoomLink, type RoomLink } from "@hubbub/client";
import { addressOfLink } from "../../text/key-address";
import type { Page } from "./page.svelte";

/**
 * Opens the link of an encrypted room when it is pasted, dropped or typed into a field with `data-opens-links`, and
 * keeps it out of the field. `navigated` is called after the address has changed.
 */
export function openPastedLinks(page: Page, navigated: () => void): void {
  function open(field: HTMLInputElement, link: RoomLink): void {
    const t = page.language.t.keyLinks;
    if (link.room === "") return page.toasts.show(t.incomplete);
    if (link.host !== undefined && link.host !== location.host) return page.toasts.show(t.otherServer(link.host));
    field.closest("dialog")?.close();
    history.pushState(null, "", addressOfLink(link));
    navigated();
  }

  /** Runs before the text is inserted, because `maxlength` would cut the key. */
  function intercept(event: Event, text: string | null | undefined): void {
    const field = fieldOf(event);
    const link = field && event.cancelable && text ? parseRoomLink(text) : undefined;
    if (!field || link?.key === undefined) return;
    event.preventDefault();
    open(field, link);
  }

  function oninput(event: Event): void {
    const field = fieldOf(event);
    const link = field && parseRoomLink(field.value);
    if (!field || !link?.room || link.key === undefined || !isRoomKey(link.key)) return;
    // The field's own listeners come later, and see it empty.
    field.value = "";
    setTimeout(() => open(field, link));
  }

  window.addEventListener("paste", (event) => intercept(event, event.clipboardData?.getData("text/plain")), true);
  window.addEventListener("beforeinput", (event) => intercept(event, event.data), true);
  window.addEventListener("input", oninput, true);
}

function fieldOf({ target }: Event): HTMLInputElement | undefined {
  return target instanceof HTMLInputElement && target.hasAttribute("data-opens-links") ? target : undefined;
}
