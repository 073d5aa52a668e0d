<script lang="ts">
  import type { Snippet } from "svelte";
  import { usePage } from "../state/context";
  import { closeOnBack } from "./close-on-back";
  import { focusFirst } from "./first-focus";
  import Icon from "./Icon.svelte";

  interface Props {
    title: string;
    testid: string;
    /** Omit it for a prompt that only its own buttons may close. */
    onclose?: () => void;
    /** Content above the title, which is then centered. */
    head?: Snippet;
    children: Snippet;
    /** For lists and tabbed content. */
    wide?: boolean;
    /** Makes it an alert dialog: the id of the element with its message. */
    alert?: string;
    /** Test attributes. */
    [data: `data-${string}`]: string;
  }
  let { title, testid, onclose, head, children, wide = false, alert, ...data }: Props = $props();
  const { language } = usePage();
  const id = $props.id();
  let unmounted = false;

  // A native modal dialog traps the focus, closes on Escape and restores the focus.
  function open(dialog: HTMLDialogElement) {
    const opener = document.activeElement;
    dialog.showModal();
    focusFirst(dialog, dialog.querySelector("h2"));
    return () => {
      unmounted = true;
      dialog.close();
      // The browser does not restore the focus if the dialog was removed from the document while open.
      if (document.activeElement === document.body && opener instanceof HTMLElement)
        opener.focus({ preventScroll: true });
    };
  }

  // A derived value, so that a new handler does not move the dialog above those that it has opened.
  const closable = $derived(onclose !== undefined);
  $effect(() => closeOnBack(closable ? () => onclose?.() : undefined));

  function onclick(event: MouseEvent) {
    if (event.target === event.currentTarget) onclose?.();
  }

  // Browsers may close a dialog on Escape even if `cancel` is prevented.
  function onkeydown(event: KeyboardEvent) {
    if (!onclose && event.key === "Escape") event.preventDefault();
  }
  function closed(event: Event) {
    if (unmounted) return; // another dialog may have replaced it
    if (onclose) onclose();
    else (event.currentTarget as HTMLDialogElement).showModal();
  }
</script>

<!-- Escape is the keyboard equivalent of a backdrop click. -->
<!-- svelte-ignore a11y_click_events_have_key_events,
     a11y_no_noninteractive_element_interactions -->
<dialog
  {@attach open}
  class:asking={head}
  class:wide
  role={onclose && !alert ? undefined : "alertdialog"}
  aria-labelledby={id}
  aria-describedby={alert ?? (onclose ? undefined : `${id}-content`)}
  data-testid={testid}
  {...data}
  onclose={closed}
  oncancel={(event) => !onclose && event.preventDefault()}
  {onclick}
  {onkeydown}
>
  <div class="sheet">
    {@render head?.()}
    <header>
      <h2 {id} tabindex="-1">{title}</h2>
      {#if onclose}
        <button type="button" class="icon-button" aria-label={language.t.app.close} onclick={onclose}>
          <Icon name="close" />
        </button>
      {/if}
    </header>
    <div class="content" id="{id}-content">{@render children()}</div>
  </div>
</dialog>

<style>
  dialog {
    width: min(480px, 100vw - 24px);
    max-height: min(840px, 100dvh - 24px);
    padding: 0;
    border: 0;
    border-radius: var(--radius-large);
    background: var(--surface);
    color: var(--ink);
    box-shadow: var(--shadow-high);
    overflow: auto;
    overscroll-behavior: contain;
  }
  @media (min-width: 521px) {
    .wide {
      width: min(620px, 100vw - 24px);
    }
  }
  dialog[open] {
    animation: rise 0.24s var(--ease);
  }
  dialog::backdrop {
    background: var(--scrim);
  }
  .sheet {
    --bottom: 24px;
    padding: 22px 24px var(--bottom);
  }
  /* Only the content scrolls, so that Close stays in view. */
  dialog[open]:not(.asking),
  dialog:not(.asking) .sheet {
    display: flex;
    flex-direction: column;
    min-height: 0;
  }
  dialog:not(.asking) .sheet {
    flex: auto;
  }
  dialog:not(.asking) .content {
    flex: auto;
    margin: -6px -24px calc(-1 * var(--bottom));
    padding: 6px 24px var(--bottom);
    overflow: hidden auto;
    overscroll-behavior: contain;
  }
  .content:has(:global(.form-actions)) {
    scroll-padding-bottom: calc(64px + var(--bottom));
  }
  .content :global(.form-actions) {
    position: sticky;
    z-index: 1;
    /* Covers the scroller's padding. */
    bottom: calc(-1 * var(--bottom));
    margin: -6px -24px calc(8px - var(--bottom));
    padding: 14px 24px calc(var(--bottom) - 8px);
    background: linear-gradient(transparent, var(--surface) 10px);
  }
  .content:has(:global([role="tablist"])) {
    scroll-padding-top: 72px;
  }
  header {
    display: flex;
    align-items: center;
    justify-content: space-between;
    margin: 0 -8px 14px 0;
  }
  h2 {
    font-size: 1.5rem;
    overflow-wrap: anywhere;
    outline: 0;
  }
  .asking {
    text-align: center;
  }
  .asking .sheet {
    display: grid;
    justify-items: center;
    padding-top: 30px;
  }
  .asking header {
    justify-content: center;
    margin: 16px 0 6px;
    overflow-wrap: anywhere;
  }
  .asking .sheet > div {
    width: 100%;
  }
  @keyframes rise {
    from {
      opacity: 0;
      transform: translateY(12px);
    }
  }
  /* Tab panels differ in height, so pin the top edge to keep the tabs from moving under the pointer. */
  dialog:has(:global([role="tablist"])) {
    margin-top: calc((100dvh - min(840px, 100dvh - 24px)) / 2);
  }
  @media (max-height: 480px) {
    dialog:not(.asking) .sheet {
      padding-top: 8px;
    }
    header {
      margin-bottom: 6px;
    }
  }
  @media (max-width: 520px) {
    dialog:has(:global([role="tablist"])) {
      height: calc(100dvh - 24px);
      margin-top: auto;
    }
    dialog {
      width: 100vw;
      max-width: none;
      margin: auto 0 0;
      border-bottom-left-radius: 0;
      border-bottom-right-radius: 0;
    }
    .sheet {
      --bottom: calc(24px + env(safe-area-inset-bottom));
    }
  }
</style>
