<script lang="ts">
  import type { Snippet } from "svelte";
  import { closeOnBack } from "./close-on-back";

  interface Props {
    /** The element to position against. */
    anchor: HTMLElement;
    label: string;
    testid: string;
    /** Opens at the side of the anchor, for content that grows: it then does not change sides. */
    beside?: boolean;
    onclose: () => void;
    children: Snippet;
  }
  let { anchor, label, testid, beside = false, onclose, children }: Props = $props();

  const edge = 12;
  const gap = 10;

  // A native popover is in the top layer and closes on Escape or an outside click.
  function open(popover: HTMLElement) {
    popover.showPopover();
    place(popover);
    const first = popover.querySelector<HTMLElement>("button, input, select");
    // Without a control, it takes the focus itself, so that the keyboard can scroll it.
    if (!first) popover.tabIndex = 0;
    (first ?? popover).focus({ preventScroll: true, focusVisible: anchor.matches(":focus-visible") } as FocusOptions);
    const reposition = () => place(popover);
    const resized = new ResizeObserver(reposition);
    resized.observe(popover);
    window.addEventListener("resize", reposition);
    const releaseBack = closeOnBack(() => popover.hidePopover());
    return () => {
      releaseBack();
      resized.disconnect();
      window.removeEventListener("resize", reposition);
      if (popover.matches(":popover-open")) popover.hidePopover();
    };
  }

  function place(popover: HTMLElement) {
    const style = popover.style;
    const narrow = window.innerWidth <= 520;
    popover.classList.toggle("sheet", narrow);
    if (narrow) {
      style.left = style.top = "";
      return;
    }
    const at = anchor.getBoundingClientRect();
    const { offsetWidth: width, offsetHeight: height } = popover;
    const within = (wanted: number, size: number, room: number) => Math.max(edge, Math.min(wanted, room - size - edge));
    const below = at.bottom + gap;
    const above = at.top - gap - height;
    let left = within(at.left + at.width / 2 - width / 2, width, window.innerWidth);
    let top = below;
    if (beside || below + height + edge > window.innerHeight) {
      if (!beside && above >= edge) top = above;
      else {
        // On the side with space.
        const right = at.right + gap;
        left = right + width + edge <= window.innerWidth ? right : Math.max(edge, at.left - gap - width);
        top = within(at.top, height, window.innerHeight);
      }
    }
    style.left = `${left}px`;
    style.top = `${top}px`;
  }

  function ontoggle(event: ToggleEvent) {
    if (event.newState !== "closed") return;
    const inside = (event.currentTarget as HTMLElement).contains(document.activeElement);
    if (inside || document.activeElement === document.body) anchor.focus({ preventScroll: true });
    onclose();
  }
</script>

<div popover="auto" role="dialog" aria-label={label} data-testid={testid} {@attach open} {ontoggle}>
  {@render children()}
</div>

<style>
  div {
    position: fixed;
    inset: auto;
    width: 300px;
    max-width: calc(100vw - 24px);
    max-height: calc(100dvh - 24px);
    margin: 0;
    padding: 16px;
    border: 0;
    border-radius: 20px;
    background: var(--surface);
    color: var(--ink);
    box-shadow:
      inset 0 0 0 1px var(--line),
      var(--shadow-high);
    overflow: auto;
  }
  div:popover-open {
    animation: appear 0.16s var(--ease);
  }
  div:global(.sheet) {
    inset: auto 0 0;
    width: 100%;
    max-width: none;
    border-radius: var(--radius-large) var(--radius-large) 0 0;
    padding: 20px 20px calc(20px + env(safe-area-inset-bottom));
  }
  div:global(.sheet)::backdrop {
    background: var(--scrim);
  }
  @keyframes appear {
    from {
      opacity: 0;
      transform: translateY(6px) scale(0.98);
    }
  }
</style>
