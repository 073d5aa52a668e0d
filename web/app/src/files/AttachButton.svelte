<script lang="ts">
  import type { Chat } from "../state/room/chat.svelte";
  import { usePage } from "../state/context";
  import { maxPendingFiles, type Tray } from "./uploads/tray.svelte";
  import Icon from "../ui/Icon.svelte";
  import { isTextInput } from "../ui/shortcuts";
  import { filesIn, hasFiles, type Transferred } from "./transfer";

  interface Props {
    chat: Chat;
    tray: Tray;
    /** Called after files were added, to refocus the text field. */
    onadded: () => void;
  }
  /** Attaches files that are picked, pasted, or dropped anywhere on the conversation. */
  let { chat, tray, onadded }: Props = $props();
  const { language, toasts } = usePage();
  const t = $derived(language.t.files);
  let input: HTMLInputElement;
  /** The drop zone's bounds during a drag. */
  let over = $state.raw<DOMRect | null>(null);

  function add(files: readonly File[]) {
    if (files.length === 0) return;
    if (tray.add(files, chat.fileApi) > 0) toasts.show(t.tooMany(maxPendingFiles));
    onadded();
  }
  function take({ files, folders }: Transferred) {
    if (folders > 0) toasts.show(t.folders);
    add(files);
  }

  /** Makes the conversation around the composer a drop zone. */
  function droppable(button: HTMLElement) {
    const zone = button.closest("form")!.parentElement!;
    const hold = (event: DragEvent) => {
      if (!hasFiles(event.dataTransfer)) return;
      event.preventDefault();
      event.dataTransfer!.dropEffect = "copy";
      over ??= zone.getBoundingClientRect();
    };
    const leave = (event: DragEvent) => {
      if (!zone.contains(event.relatedTarget as Node | null)) over = null;
    };
    const drop = (event: DragEvent) => {
      over = null;
      if (!hasFiles(event.dataTransfer)) return;
      event.preventDefault();
      take(filesIn(event.dataTransfer));
    };
    const events = { dragenter: hold, dragover: hold, dragleave: leave, drop };
    for (const [name, listener] of Object.entries(events)) zone.addEventListener(name, listener as EventListener);
    return () => {
      for (const [name, listener] of Object.entries(events)) zone.removeEventListener(name, listener as EventListener);
    };
  }

  // Pasted tables and rich text include an image of themselves; prefer the text.
  function onpaste(event: ClipboardEvent) {
    const own = input.form?.contains(event.target as Node);
    if ((!own && isTextInput(event.target)) || document.querySelector("dialog[open]")) return;
    if (!hasFiles(event.clipboardData) || event.clipboardData!.types.includes("text/plain")) return;
    event.preventDefault();
    take(filesIn(event.clipboardData));
  }
</script>

<svelte:window {onpaste} />

<button
  type="button"
  class="attach"
  data-testid="attach"
  title={t.attach}
  aria-label={t.attach}
  {@attach droppable}
  onclick={() => input.click()}
>
  <Icon name="clip" size={22} />
</button>
<input
  type="file"
  multiple
  hidden
  data-testid="attach-input"
  bind:this={input}
  onchange={() => {
    add([...(input.files ?? [])]);
    input.value = ""; // allow picking the same file again
  }}
/>
{#if over}
  <div
    class="over"
    data-testid="drop"
    style:left="{over.left}px"
    style:top="{over.top}px"
    style:width="{over.width}px"
    style:height="{over.height}px"
  >
    <div>
      <Icon name="picture" size={40} />
      <p><strong>{t.drop}</strong></p>
      <p>{t.dropHint}</p>
    </div>
  </div>
{/if}

<style>
  .attach {
    display: grid;
    place-items: center;
    width: 38px;
    height: 38px;
    margin: 4px -10px 4px 5px;
    border-radius: 999px;
    color: var(--ink-soft);
  }
  .attach:hover {
    color: var(--ember);
  }
  .over {
    position: fixed;
    z-index: 5;
    display: grid;
    padding: 14px;
    pointer-events: none;
    background: color-mix(in srgb, var(--paper) 82%, transparent);
  }
  .over div {
    display: grid;
    align-content: center;
    justify-items: center;
    gap: 4px;
    border: 2.5px dashed var(--ember);
    border-radius: 24px;
    color: var(--ink-soft);
    text-align: center;
  }
  strong {
    font-size: 1.25rem;
    color: var(--ink);
  }
</style>
