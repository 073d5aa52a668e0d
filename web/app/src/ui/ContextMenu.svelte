<script lang="ts">
  import { setContext, tick, type Snippet } from "svelte";
  import { closeOnBack } from "./close-on-back";
  import { menuContext, placeMenu, type MenuAnchor } from "./context-menu";

  interface Props {
    at: MenuAnchor;
    label: string;
    testid: string;
    onclose: () => void;
    /** Replaces the label above a sheet's items, to show what the sheet may cover. */
    heading?: Snippet;
    /** `MenuItem`s, with `MenuGroup` or `<hr />` between them. */
    children: Snippet;
  }
  /** A menu at the pointer or below a button, or a bottom sheet on a phone (WAI-ARIA APG, "Menu and Menubar"). */
  let { at, label, testid, onclose, heading, children }: Props = $props();

  let menu: HTMLElement;
  let opener: Element | null = null;
  let sheet = $state(window.innerWidth <= 520);

  const items = () => [...menu.querySelectorAll<HTMLElement>(":is(button, a[href], input, select):not(:disabled)")];

  /** The focus goes back at once, so that a dialog which an item opens returns it there too. */
  function restoreFocus() {
    if (menu.contains(document.activeElement) && opener instanceof HTMLElement) opener.focus({ preventScroll: true });
  }
  function close() {
    restoreFocus();
    onclose();
  }
  setContext(menuContext, (action: () => void) => {
    restoreFocus();
    // The action may read what `onclose` clears.
    action();
    onclose();
  });

  // An automatic popover would close when the button that opened it is released (HTML Standard, "light dismiss").
  function open(layer: HTMLElement) {
    menu = layer.firstElementChild as HTMLElement;
    opener = document.activeElement;
    const { element, point } = at;
    const place = () => {
      sheet = window.innerWidth <= 520;
      const box = point ? new DOMRect(point.x, point.y) : element.getBoundingClientRect();
      const size = { width: menu.offsetWidth, height: menu.offsetHeight };
      const { left, top } = placeMenu(box, size, { width: window.innerWidth, height: window.innerHeight });
      menu.style.setProperty("--left", `${left}px`);
      menu.style.setProperty("--top", `${top}px`);
    };
    layer.showPopover();
    place();
    void tick().then(() => (point ? menu : (items()[0] ?? menu)).focus({ preventScroll: true }));

    const stop = new AbortController();
    const options = { signal: stop.signal, capture: true, passive: true };
    const outside = (event: Event) => {
      const target = event.target as Node;
      // A menu button closes its menu by its own click.
      const toggles = event.type === "pointerdown" && element.hasAttribute("aria-expanded") && !point;
      if (!layer.contains(target) && !(toggles && element.contains(target))) close();
    };
    window.addEventListener("pointerdown", outside, options);
    window.addEventListener("wheel", outside, options);
    window.addEventListener("resize", place, options);
    const resized = new ResizeObserver(place);
    resized.observe(menu);
    const releaseBack = closeOnBack(close);
    return () => {
      releaseBack();
      stop.abort();
      resized.disconnect();
      if (document.activeElement === document.body && opener instanceof HTMLElement)
        opener.focus({ preventScroll: true });
    };
  }

  function onkeydown(event: KeyboardEvent) {
    const { key } = event;
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const all = items();
    const index = all.indexOf(document.activeElement as HTMLElement);
    const inField = event.target instanceof HTMLInputElement || event.target instanceof HTMLSelectElement;
    let next: HTMLElement | undefined;
    if (key === "Escape" || key === "Tab") close();
    else if (key === "ArrowDown") next = all[(index + 1) % all.length];
    else if (key === "ArrowUp") next = all.at(Math.max(index, 0) - 1);
    else if (inField) return;
    else if (key === "Home") next = all[0];
    else if (key === "End") next = all.at(-1);
    else if (key === " " || key === "Enter") return event.stopPropagation();
    else if (key.length === 1) {
      const following = [...all.slice(index + 1), ...all.slice(0, index + 1)];
      next = following.find((item) => item.textContent.trim().toLowerCase().startsWith(key.toLowerCase()));
    } else return;
    event.preventDefault();
    event.stopPropagation();
    next?.focus();
  }
</script>

<div
  class="layer"
  class:sheet
  popover="manual"
  role="presentation"
  onclick={(event) => event.target === event.currentTarget && close()}
  oncontextmenu={(event) => event.preventDefault()}
  {@attach open}
>
  <div class="menu" role="menu" tabindex="-1" aria-label={label} data-testid={testid} {onkeydown}>
    {#if sheet}
      <div class="heading" aria-hidden="true">
        {#if heading}{@render heading()}{:else}<p class="cut">{label}</p>{/if}
      </div>
    {/if}
    {@render children()}
  </div>
</div>

<style>
  .layer {
    inset: 0;
    width: auto;
    height: auto;
    margin: 0;
    padding: 0;
    border: 0;
    background: none;
    color: var(--ink);
    font: 400 1rem/1.5 var(--text);
    pointer-events: none;
    user-select: none;
  }
  .menu {
    position: fixed;
    top: var(--top, 0);
    left: var(--left, 0);
    width: max-content;
    min-width: 208px;
    max-width: 320px;
    max-height: calc(100dvh - 16px);
    padding: 6px;
    border-radius: var(--radius);
    background: var(--surface);
    box-shadow:
      inset 0 0 0 1px var(--line),
      var(--shadow-high);
    outline: 0;
    overflow: hidden auto;
    overscroll-behavior: contain;
    pointer-events: auto;
  }
  .menu :global(hr) {
    margin: 5px 8px;
    border: 0;
    border-top: 1px solid var(--line);
  }
  /* Separators around items that the user does not get. */
  .menu :global(:is(hr:first-child, hr:not(:has(~ :not(hr))), hr + hr)),
  .heading + :global(hr) {
    display: none;
  }
  .sheet {
    background: var(--scrim);
    pointer-events: auto;
  }
  .sheet .menu {
    inset: auto 0 0;
    width: auto;
    max-width: none;
    max-height: 85dvh;
    padding: 12px 12px calc(12px + env(safe-area-inset-bottom));
    border-radius: var(--radius-large) var(--radius-large) 0 0;
  }
  p {
    padding: 6px 10px;
    font-weight: 700;
  }
</style>
