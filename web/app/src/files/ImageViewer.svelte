<script lang="ts">
  import type { ChatFiles, MessageImage } from "../state/room/chat-files.svelte";
  import { usePage, usePeople } from "../state/context";
  import { closeOnBack } from "../ui/close-on-back";
  import Icon from "../ui/Icon.svelte";
  import { fitted, clampView, zoomed, type View } from "./zoom";
  import PersonName from "../ui/PersonName.svelte";

  interface Props {
    pictures: readonly MessageImage[];
    /** The initial index. */
    at: number;
    files: ChatFiles;
    onclose: () => void;
  }
  /** A full-window image viewer with keyboard, wheel and touch navigation and zoom. */
  let { pictures, at, files, onclose }: Props = $props();
  const { language } = usePage();
  const people = usePeople();
  const t = $derived(language.t.files);

  // svelte-ignore state_referenced_locally -- initial value
  let index = $state(at);
  const { file, entry } = $derived(pictures[index]!);
  let view = $state.raw<View>(fitted);
  /** The swipe offset, until it navigates or closes. */
  let drag = $state.raw({ x: 0, y: 0 });
  let moving = $state(false);
  let stage: HTMLElement;
  let picture: HTMLElement | undefined = $state();

  const boxOf = () => ({ width: picture?.offsetWidth ?? 0, height: picture?.offsetHeight ?? 0 });
  const room = () => ({ width: stage.clientWidth, height: stage.clientHeight });

  function open(dialog: HTMLDialogElement) {
    dialog.showModal();
    const releaseBack = closeOnBack(() => dialog.close());
    return () => {
      releaseBack();
      dialog.close();
    };
  }

  function go(by: number) {
    const next = index + by;
    if (next < 0 || next >= pictures.length) return;
    index = next;
    view = fitted;
  }

  function zoom(factor: number, clientX?: number, clientY?: number) {
    const box = stage.getBoundingClientRect();
    const at =
      clientX === undefined || clientY === undefined
        ? { x: 0, y: 0 }
        : { x: clientX - box.left - box.width / 2, y: clientY - box.top - box.height / 2 };
    view = zoomed(view, factor, at, boxOf(), room());
  }

  const keys: Record<string, () => void> = {
    ArrowLeft: () => go(-1),
    ArrowRight: () => go(1),
    Home: () => go(-index),
    End: () => go(pictures.length - 1 - index),
    "+": () => zoom(1.5),
    "=": () => zoom(1.5),
    "-": () => zoom(1 / 1.5),
    "0": () => (view = fitted),
  };
  function onkeydown(event: KeyboardEvent) {
    event.stopPropagation(); // keep it from the composer and the voice shortcuts
    const act = event.ctrlKey || event.metaKey || event.altKey ? undefined : keys[event.key];
    if (!act) return;
    event.preventDefault();
    act();
  }

  function onwheel(event: WheelEvent) {
    event.preventDefault();
    // Trackpad pinches arrive as wheel events with Ctrl.
    zoom(Math.exp(-event.deltaY * (event.ctrlKey ? 0.012 : 0.0022)), event.clientX, event.clientY);
  }
  /** Adds a non-passive wheel listener, since Svelte's are passive. */
  function wheelZoom(element: HTMLElement) {
    element.addEventListener("wheel", onwheel, { passive: false });
    return () => element.removeEventListener("wheel", onwheel);
  }

  // One pointer pans, two zoom.
  const pointers = new Map<number, { x: number; y: number }>();
  let moved = 0;
  let touched = false;
  let tappedAt = 0;

  function ondown(event: PointerEvent) {
    if (event.button !== 0) return;
    stage.setPointerCapture(event.pointerId);
    pointers.set(event.pointerId, { x: event.clientX, y: event.clientY });
    if (pointers.size === 1) moved = 0;
    touched = event.pointerType !== "mouse";
    moving = true;
  }
  function onmove(event: PointerEvent) {
    const before = pointers.get(event.pointerId);
    if (!before) return;
    const now = { x: event.clientX, y: event.clientY };
    const [dx, dy] = [now.x - before.x, now.y - before.y];
    moved += Math.abs(dx) + Math.abs(dy);
    pointers.set(event.pointerId, now);
    const other = [...pointers].find(([id]) => id !== event.pointerId)?.[1];
    if (other) {
      const apart = (point: { x: number; y: number }) => Math.hypot(point.x - other.x, point.y - other.y);
      zoom(apart(now) / Math.max(1, apart(before)), (now.x + other.x) / 2, (now.y + other.y) / 2);
      drag = { x: 0, y: 0 };
    } else if (view.scale > 1) view = clampView({ ...view, x: view.x + dx, y: view.y + dy }, boxOf(), room());
    else drag = { x: drag.x + dx, y: drag.y + dy };
  }
  function onup(event: PointerEvent) {
    if (!pointers.delete(event.pointerId) || pointers.size > 0) return;
    moving = false;
    const { x, y } = drag;
    drag = { x: 0, y: 0 };
    if (moved > 10) {
      if (event.type === "pointercancel") return;
      if (Math.abs(x) > 60 && Math.abs(x) > Math.abs(y)) go(x < 0 ? 1 : -1);
      else if (Math.abs(y) > 90) onclose();
      return;
    }
    // A click outside the image closes the viewer, and a double tap toggles zoom.
    const on = picture?.getBoundingClientRect();
    const beside =
      on &&
      (event.clientX < on.left || event.clientX > on.right || event.clientY < on.top || event.clientY > on.bottom);
    if (beside && !touched) return onclose();
    const twice = event.timeStamp - tappedAt < 350;
    tappedAt = twice ? 0 : event.timeStamp;
    if (!twice) return;
    if (view.scale > 1) view = fitted;
    else zoom(2.5, event.clientX, event.clientY);
  }

  const gone = $derived(Math.min(0.8, Math.abs(drag.y) / 500));
</script>

<dialog
  class="whole"
  {@attach open}
  data-theme="dark"
  aria-label={t.viewer}
  data-testid="viewer"
  data-at={index}
  onclose={() => onclose()}
  {onkeydown}
>
  <!-- Keys and buttons provide the same actions. -->
  <!-- svelte-ignore a11y_no_static_element_interactions -->
  <div
    class="stage"
    class:moving
    bind:this={stage}
    {@attach wheelZoom}
    onpointerdown={ondown}
    onpointermove={onmove}
    onpointerup={onup}
    onpointercancel={onup}
    style:--scrim={1 - gone}
  >
    {#key file.id}
      <div
        class="picture"
        bind:this={picture}
        style:aspect-ratio="{file.width} / {file.height}"
        style:--width="{file.width}px"
        style:--ratio={file.width! / file.height!}
        style:transform="translate({view.x + drag.x}px, {view.y + drag.y}px) scale({view.scale * (1 - gone / 3)})"
      >
        {#if file.preview}<img src={files.url(file, "preview")} alt="" draggable="false" />{/if}
        <img
          src={files.url(file)}
          alt={t.pictureOf(people.label(entry), file.name)}
          draggable="false"
          data-testid="viewed"
        />
      </div>
    {/key}
  </div>
  <header>
    <div>
      <p class="who cut"><PersonName person={entry} /></p>
      <p class="what">
        <time datetime={new Date(entry.time).toISOString()}>
          {language.when.day(entry.time, Date.now())}, {language.when.short(entry.time, Date.now())}
        </time>
      </p>
    </div>
    <p class="position" role="status">{pictures.length > 1 ? t.position(index + 1, pictures.length) : ""}</p>
    <button
      type="button"
      class="icon-button over wide"
      data-testid="zoom-out"
      title={t.zoomOut}
      aria-label={t.zoomOut}
      disabled={view.scale <= 1}
      onclick={() => zoom(1 / 1.5)}
    >
      <Icon name="minus" />
    </button>
    <button
      type="button"
      class="icon-button over wide"
      data-testid="zoom-in"
      title={t.zoomIn}
      aria-label={t.zoomIn}
      onclick={() => zoom(1.5)}
    >
      <Icon name="plus" />
    </button>
    <a
      class="icon-button over"
      href={files.url(file, "download")}
      download={file.name}
      data-testid="viewer-download"
      title={t.download}
      aria-label={t.downloadName(file.name)}
    >
      <Icon name="download" />
    </a>
    <!-- svelte-ignore a11y_autofocus -- the dialog was just opened, and its keys do the rest -->
    <button
      type="button"
      class="icon-button over"
      autofocus
      data-testid="viewer-close"
      title={language.t.app.close}
      aria-label={language.t.app.close}
      onclick={() => onclose()}
    >
      <Icon name="close" />
    </button>
  </header>
  {#if index > 0}<button
      type="button"
      class="icon-button over side left"
      data-testid="viewer-previous"
      title={t.previous}
      aria-label={t.previous}
      onclick={() => go(-1)}
    >
      <Icon name="back" />
    </button>{/if}
  {#if index < pictures.length - 1}<button
      type="button"
      class="icon-button over side right"
      data-testid="viewer-next"
      title={t.next}
      aria-label={t.next}
      onclick={() => go(1)}
    >
      <Icon name="forward" />
    </button>{/if}
</dialog>

<style>
  dialog {
    background: none;
    color: #fffaf2;
    overflow: hidden;
  }
  dialog::backdrop {
    background: none;
  }
  dialog[open] {
    animation: appear 0.16s;
  }
  .stage {
    position: absolute;
    inset: 0;
    display: grid;
    place-items: center;
    background: rgb(14 10 8 / calc(var(--scrim) * 0.95));
    touch-action: none;
    user-select: none;
    -webkit-user-select: none;
    -webkit-touch-callout: none;
  }
  .picture {
    position: relative;
    width: min(var(--width), 100vw, (100dvh - 128px) * var(--ratio));
    transition: transform 0.18s var(--ease);
  }
  .moving .picture {
    transition: none;
  }
  img {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
  }
  header {
    position: absolute;
    inset: 0 0 auto;
    display: flex;
    align-items: center;
    gap: 6px;
    padding: max(10px, env(safe-area-inset-top)) 12px 28px 20px;
    background: linear-gradient(rgb(14 10 8 / 0.8), transparent);
    pointer-events: none;
  }
  header > div {
    min-width: 0;
    line-height: 1.3;
  }
  .who {
    font-weight: 700;
  }
  .what,
  .position {
    font-size: 0.8125rem;
    white-space: nowrap;
  }
  .what time::first-letter {
    text-transform: uppercase;
  }
  .what time {
    display: inline-block;
  }
  .position {
    margin: 0 8px 0 auto;
    font-variant-numeric: tabular-nums;
  }
  a,
  button {
    flex: none;
    pointer-events: auto;
  }
  button:disabled {
    opacity: 0.45;
  }
  .side {
    position: absolute;
    top: calc(50% - 24px);
    width: 48px;
    height: 48px;
  }
  .left {
    left: 14px;
  }
  .right {
    right: 14px;
  }
  @media (hover: none) {
    .side,
    .wide {
      display: none;
    }
  }
  @keyframes appear {
    from {
      opacity: 0;
    }
  }
</style>
