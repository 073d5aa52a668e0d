<script lang="ts">
  import { fly } from "svelte/transition";
  import { usePage } from "../state/context";
  import { watchTopLayer } from "./top-layer";

  /**
   * `low` places the toasts above a room's controls instead of at the top of the page. They always show above modal
   * dialogs and full screen.
   */
  let { low = false }: { low?: boolean } = $props();
  const { toasts } = usePage();
  let list: HTMLElement;
  let cover = $state.raw<Element | null>(null);
  const shown = $derived(toasts.list.length > 0);
  const y = $derived(low && !cover ? 10 : -10);

  // Content outside a modal dialog is not announced (HTML Standard, "inert subtrees"), so the live region moves into
  // the top dialog. The visible list stays, since moved text is announced again.
  $effect(() => {
    const liveRegion = document.createElement("p");
    liveRegion.className = "unseen";
    liveRegion.setAttribute("role", "status");
    const stop = watchTopLayer((now) => {
      (now instanceof HTMLDialogElement ? now : document.body).prepend(liveRegion);
      cover = now;
    });
    $effect(() => void (liveRegion.textContent = toasts.announcer.text));
    return () => {
      stop();
      liveRegion.remove();
    };
  });

  const bottomOf = (selector: string) => document.querySelector(selector)?.getBoundingClientRect().bottom ?? 0;

  /** Where the view's title, or a card that floats below it, ends. A title can wrap, and a notice can push it down. */
  let titleBottom = $state(0);
  $effect(() => {
    if (toasts.list.length > 0) titleBottom = Math.max(bottomOf("[data-page-title]"), bottomOf("[data-above-toasts]"));
  });

  // Re-enter the top layer to be above the newest cover.
  $effect(() => {
    if (!cover || !shown) return;
    list.popover = "manual"; // on mounting under a cover, this runs before the attribute is updated
    list.showPopover();
    return () => list.matches(":popover-open") && list.hidePopover();
  });
</script>

<div
  bind:this={list}
  class:low
  style:--clear="{titleBottom + 8}px"
  popover={cover ? "manual" : undefined}
  aria-hidden="true"
>
  {#each toasts.list as toast (toast.id)}
    <p data-testid="toast" in:fly={{ y, duration: 200 }} out:fly={{ y, duration: 150 }}>{toast.text}</p>
  {/each}
</div>

<style>
  div {
    position: fixed;
    z-index: 10;
    /* Below the top bar's buttons. */
    top: max(68px + env(safe-area-inset-top), var(--clear));
    left: 16px;
    right: 16px;
    display: grid;
    justify-items: center;
    gap: 8px;
    pointer-events: none;
  }
  .low {
    position: relative;
    inset: auto;
  }
  /* One line fits between the stage and the controls, beside the raised hands. */
  .low p {
    padding: 6px 14px;
    font-size: 0.875rem;
  }
  @media (min-width: 521px) {
    :global(main:not(.covered):has(.hands .queue)) .low:not([popover]) {
      margin-left: 40%;
      justify-items: end;
    }
  }
  /* The chat drawer covers all but the controls, with its composer at the bottom. */
  :global(.covered) .low {
    position: fixed;
    inset: calc(68px + env(safe-area-inset-top)) 16px auto;
  }
  /* On a phone, the space above the controls has names and hints. The top of the stage has neither. */
  @media (max-width: 520px) {
    .low {
      position: fixed;
      inset: max(58px + env(safe-area-inset-top), var(--clear)) 12px auto;
      gap: 4px;
    }
  }
  /* Over a dialog's title. Reset the default popover border and background. */
  div[popover] {
    position: fixed;
    inset: calc(16px + env(safe-area-inset-top)) 16px auto;
    width: auto;
    height: auto;
    margin: 0;
    padding: 0;
    border: 0;
    background: none;
    color: inherit;
    overflow: visible;
  }
  p {
    max-width: 34rem;
    padding: 10px 20px;
    border-radius: 22px;
    text-align: center;
    text-wrap: balance;
    background: var(--ink);
    color: var(--paper);
    font-size: 0.9375rem;
    font-weight: 500;
    line-height: 1.35;
    box-shadow: var(--shadow-high);
  }
</style>
