<script lang="ts" module>
  export interface Section {
    readonly id: string;
    readonly label: string;
    readonly testid: string;
    /** The heading in the list. Sections of one group must be adjacent. */
    readonly group?: string;
    /** Whether the user may see it; true by default. */
    readonly shown?: boolean;
    readonly count?: number;
    /** Uses the window's width, for tables and columns. */
    readonly wide?: boolean;
  }
</script>

<script lang="ts" generics="S extends Section">
  import { tick, untrack, type Snippet } from "svelte";
  import { MediaQuery } from "svelte/reactivity";
  import { closePage, guardPage, pages } from "../state/app/global-dialogs.svelte";
  import { useNavigation, usePage } from "../state/context";
  import { provideForms, type SavedForm } from "../state/unsaved.svelte";
  import { useConfirm } from "../state/use-confirm";
  import Icon from "./Icon.svelte";
  import { narrow } from "./narrow";
  import { pageHistory } from "./page-history";
  import PageVoiceBar from "./PageVoiceBar.svelte";

  interface Props {
    title: string;
    testid: string;
    sections: readonly S[];
    /** The section that a wide window starts with; the first by default. A phone starts with the list. */
    initial?: string;
    /** Gets no section while a phone shows the list. */
    children: Snippet<[S | undefined]>;
    /** Below the list. */
    footer?: Snippet;
    /** Below the section: the captions of the joined room, whose own panel the page covers. */
    captions: Snippet;
  }
  /** The frame of the open page: it fills the window, and lists its sections at the side. */
  let { title, testid, sections, initial, children, footer, captions }: Props = $props();
  const { language } = usePage();
  const navigation = useNavigation();
  const phone = new MediaQuery(narrow);
  const id = $props.id();
  const listed = $derived(sections.filter(({ shown = true }) => shown));
  const find = (wanted: string | undefined) => listed.find((section) => section.id === wanted);
  const current = $derived(find(pages.section) ?? (phone.current ? undefined : (find(initial) ?? listed[0])));
  const currentId = $derived(current?.id);
  let scroller: HTMLElement;
  let heading = $state<HTMLElement>();
  /** The user came to this section from a phone's list, to which Back then returns. */
  let fromList = false;
  /** The section was reached by an arrow key or from a phone's list, so its fields must not take the focus. */
  let browsing = $state(false);
  let unmounted = false;
  const confirm = useConfirm();
  const forms = provideForms();
  const unsaved = () => [...forms].filter((form) => form.changed);
  /** A step that would discard these forms. It waits for the outcome of saving them. */
  let leaving = $state.raw<{ forms: SavedForm[]; step: () => void }>();

  function leave(lost: SavedForm[], step: () => void) {
    if (lost.length === 0) step();
    else leaving = { forms: lost, step };
  }
  $effect(() => {
    if (!leaving || leaving.forms.some((form) => form.saving)) return;
    const { forms: lost, step } = leaving;
    leaving = undefined;
    void tick().then(async () => {
      if (!lost.some((form) => form.changed) || (await confirm(language.t.pages.discard))) step();
    });
  });
  const requestClose = () => leave(unsaved(), closePage);
  $effect(() => guardPage(() => untrack(requestClose)));
  /** Runs `step`, which shows another section or a phone's list. */
  function leaveFor(section: string | undefined, step: () => Promise<void> | void) {
    leave(section === currentId ? [] : unsaved().filter((form) => !form.staysIn?.(section)), () => void step());
  }

  // The user has lost the permission for every section.
  $effect(() => {
    if (listed.length === 0) closePage();
  });
  // A section stays open when the phone is turned or the window shrinks.
  $effect(() => {
    if (currentId !== undefined && pages.section === undefined) pages.section = currentId;
    scroller.scrollTop = 0;
  });

  const tabOf = (section: string | undefined) => document.getElementById(`${id}-${section}`);

  // A native modal dialog makes the app beneath it inert, and closes on Escape.
  function open(dialog: HTMLDialogElement) {
    const opener = document.activeElement;
    dialog.showModal();
    untrack(() => (phone.current && heading ? heading : tabOf((current ?? listed[0])?.id))?.focus());
    const stop = pageHistory().open(() => {
      if (fromList && phone.current) leaveFor(undefined, showList);
      else if (unsaved().length > 0) requestClose();
      else return (closePage(), "closed");
      return "stays";
    });
    return () => {
      unmounted = true;
      stop();
      dialog.close();
      // The browser does not restore the focus if the dialog was removed from the document while open.
      if (document.activeElement === document.body && opener instanceof HTMLElement)
        opener.focus({ preventScroll: true });
    };
  }

  async function show(section: S) {
    pages.section = section.id;
    browsing = phone.current;
    fromList = phone.current;
    if (!fromList) return;
    await tick();
    heading?.focus();
  }

  async function showList() {
    const left = currentId;
    fromList = false;
    pages.section = undefined;
    await tick();
    tabOf(left)?.focus();
  }

  function onkeydown(event: KeyboardEvent, at: number) {
    const to = { ArrowDown: (at + 1) % listed.length, ArrowUp: at - 1, Home: 0, End: -1 }[event.key];
    const section = to === undefined || event.altKey ? undefined : listed.at(to);
    if (!section) return;
    event.preventDefault();
    if (phone.current) return tabOf(section.id)?.focus();
    leaveFor(section.id, () => {
      pages.section = section.id;
      browsing = true;
      tabOf(section.id)?.focus();
    });
  }

  function oncancel(event: Event) {
    // A file input's `cancel` bubbles.
    if (event.target !== event.currentTarget || !event.cancelable || unsaved().length === 0) return;
    event.preventDefault();
    requestClose();
  }

  // A repeated Escape closes the dialog regardless (HTML Standard, "close watchers").
  function onclose(event: Event & { currentTarget: HTMLDialogElement }) {
    if (unmounted) return;
    if (unsaved().length > 0) event.currentTarget.showModal();
    requestClose();
  }
</script>

<svelte:window onbeforeunload={(event) => unsaved().length > 0 && event.preventDefault()} />

{#snippet close()}
  <button
    type="button"
    class="icon-button close"
    data-testid="page-close"
    aria-label={language.t.app.close}
    title="{language.t.app.close} (Esc)"
    onclick={requestClose}
  >
    <Icon name="close" />
  </button>
{/snippet}

<dialog
  {@attach open}
  class:phone={phone.current}
  aria-label={title}
  data-page
  data-browsing={browsing || undefined}
  data-testid={testid}
  data-section={currentId}
  {oncancel}
  {onclose}
>
  <div class="side" hidden={phone.current && current !== undefined}>
    <div class="top">
      <h2 class="cut">{title}</h2>
      {#if !current}{@render close()}{/if}
    </div>
    <div class="list">
      <div role="tablist" aria-orientation="vertical" aria-label={title}>
        {#each listed as section, index (section.id)}
          {@const chosen = section.id === currentId}
          {#if section.group && section.group !== listed[index - 1]?.group}
            <span class="group" aria-hidden="true">{section.group}</span>
          {/if}
          <button
            type="button"
            class="line-button"
            role="tab"
            id="{id}-{section.id}"
            aria-selected={chosen}
            aria-controls={chosen ? id : undefined}
            tabindex={chosen || !current ? 0 : -1}
            data-testid={section.testid}
            onclick={() => leaveFor(section.id, () => show(section))}
            onkeydown={(event) => onkeydown(event, index)}
          >
            <span class="cut">{section.label}</span>
            {#if section.count}<span class="tally">{section.count}</span>{/if}
            {#if phone.current}<Icon name="forward" size={18} />{/if}
          </button>
        {/each}
      </div>
      {#if footer}<div class="footer">{@render footer()}</div>{/if}
    </div>
  </div>

  <div class="main" class:wide={current?.wide} hidden={!current}>
    {#if current}
      <div class="top">
        {#if phone.current}
          <button
            type="button"
            class="icon-button"
            data-testid="page-back"
            aria-label={language.t.pages.sections}
            onclick={() => leaveFor(undefined, showList)}
          >
            <Icon name="back" />
          </button>
        {/if}
        <h2 id="{id}-heading" class="cut" tabindex="-1" bind:this={heading}>{current.label}</h2>
        {@render close()}
      </div>
    {/if}
    <div class="scroller" {id} role="tabpanel" tabindex="0" aria-labelledby="{id}-heading" bind:this={scroller}>
      <div class="content">{@render children(current)}</div>
    </div>
    {@render captions()}
  </div>

  {#if navigation.session}<div class="voice"><PageVoiceBar /></div>{/if}
</dialog>

<style>
  dialog {
    /* The list and the content stay together in the middle of a large window. */
    --side: clamp(230px, 22vw, 272px);
    --margin: max(0px, (100vw - 1320px) / 2);
    width: 100%;
    max-width: none;
    height: 100%;
    max-height: none;
    margin: 0;
    padding: env(safe-area-inset-top) env(safe-area-inset-right) 0 env(safe-area-inset-left);
    border: 0;
    background: var(--paper);
    color: var(--ink);
    overflow: hidden;
  }
  dialog[open] {
    display: grid;
    grid-template: "side main" minmax(0, 1fr) "voice main" auto / calc(var(--side) + var(--margin)) minmax(0, 1fr);
  }
  dialog.phone[open] {
    grid-template: "main" minmax(0, 1fr) "voice" auto / minmax(0, 1fr);
  }
  .side,
  .main {
    display: flex;
    flex-direction: column;
    min-height: 0;
  }
  [hidden] {
    display: none;
  }
  .side {
    grid-area: side;
    padding-left: var(--margin);
  }
  .main {
    --width: 680px;
    --inset: clamp(16px, 3vw, 40px);
    grid-area: main;
    border-left: 1px solid var(--line);
    background: var(--surface);
  }
  .wide {
    --width: 1000px;
  }
  .top {
    display: flex;
    flex: none;
    align-items: center;
    gap: 6px;
    height: 76px;
    padding: 8px 22px 0;
  }
  .main .top {
    padding: 8px max(20px, var(--margin)) 0 var(--inset);
  }
  h2 {
    flex: auto;
    font-size: 1.5rem;
    line-height: 1.4;
    outline: 0;
  }
  .side h2 {
    font-size: 1.125rem;
  }
  .icon-button {
    flex: none;
    width: 44px;
    height: 44px;
  }
  .close {
    box-shadow: inset 0 0 0 1px var(--line);
  }
  .list,
  .scroller {
    position: relative;
    flex: auto;
    overflow: hidden auto;
    overscroll-behavior: contain;
  }
  .list {
    padding: 4px 12px 12px;
  }
  .group {
    display: block;
    padding: 0 10px 4px;
    font-size: 0.8125rem;
    font-weight: 600;
    color: var(--ink-soft);
  }
  button + .group {
    margin-top: 16px;
  }
  [role="tab"] {
    min-height: 38px;
    margin-bottom: 2px;
    border-radius: 12px;
    font-weight: 500;
  }
  [role="tab"] .cut {
    flex: auto;
  }
  [role="tab"][aria-selected="true"] {
    background: var(--ember-wash);
    font-weight: 600;
  }
  .footer {
    margin: 14px 10px 0;
    padding-top: 14px;
    border-top: 1px solid var(--line);
  }
  .scroller {
    padding: 6px var(--inset) calc(24px + env(safe-area-inset-bottom));
    outline-offset: -3px;
    /* A focused field stays clear of the Save bar. */
    scroll-padding-bottom: 72px;
  }
  .content {
    max-width: var(--width);
  }
  .voice {
    grid-area: voice;
    padding: 8px 12px calc(12px + env(safe-area-inset-bottom)) calc(12px + var(--margin));
  }
  .phone {
    --margin: 0px;
  }
  .phone .side {
    grid-area: main;
  }
  .phone .side h2 {
    font-size: 1.5rem;
  }
  .phone .top {
    height: 60px;
    padding: 0 10px 0 22px;
  }
  .phone .main {
    border: 0;
  }
  .phone .main .top {
    padding-left: 4px;
  }
  .phone [role="tab"] {
    min-height: 48px;
  }
</style>
