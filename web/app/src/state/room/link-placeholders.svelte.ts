import type { WebPage } from "@hubbub/client";
import { SvelteMap } from "svelte/reactivity";
import { linkify } from "../../text/linkify";
import { roomAddressOf } from "../../text/room-address";
import { hideSpoilers } from "../../text/spoiler";
import type { Entry } from "../../text/timeline";

/** How long to wait for the server's link preview. */
const timeoutMs = 15_000;

/** Reserves space for pending link previews, so that their arrival causes no layout shift. */
export class LinkPlaceholders {
  /** When each pending preview was requested, by message key. */
  readonly #awaited = new SvelteMap<string, number>();

  /** Reserves space for the message's first link, if any. */
  reserve({ key, text }: Pick<Entry, "key" | "text">): void {
    if (placeholderFor(text)) this.#awaited.set(key, Date.now());
  }

  /** The message's link preview or placeholder. */
  of({ key, text, link }: Entry): WebPage | undefined {
    // Earlier releases stored previews of links inside spoilers.
    if (link && text.includes(link.url) && !hideSpoilers(text).includes(link.url)) return undefined;
    const preview = link ?? (this.#awaited.has(key) ? placeholderFor(text) : undefined);
    const hasCard = preview && roomAddressOf(preview.url, globalThis.location?.origin ?? "") !== undefined;
    return hasCard ? undefined : preview;
  }

  /** Drops the placeholders whose previews arrived, so that removing a preview frees its space. */
  fill(linked: readonly { key: string; link?: WebPage }[]): void {
    if (this.#awaited.size === 0) return;
    for (const { key, link } of linked) if (link) this.#awaited.delete(key);
  }

  /** Drops an expired placeholder once its message is off screen. */
  unseen(key: string): void {
    if (Date.now() - (this.#awaited.get(key) ?? Infinity) > timeoutMs) this.#awaited.delete(key);
  }
}

/** Builds a placeholder from the first link outside spoilers, which is the one the server previews. */
function placeholderFor(text: string): WebPage | undefined {
  const found = linkify(hideSpoilers(text)).find((part) => part.kind === "link");
  if (found?.kind !== "link") return undefined;
  const site = new URL(found.href).hostname.replace(/^www\./, "");
  return { url: found.href, site, title: found.text.replace(/^https?:\/\/(www\.)?/i, "").replace(/\/$/, "") };
}
