<script lang="ts">
  import { usePage } from "../state/context";
  import { fileSize } from "../text/files";
  import { maxFilesPerMessage as mostInPost, type Attachment, type Tray } from "./uploads/tray.svelte";
  import Icon from "../ui/Icon.svelte";
  import FileIcon from "./FileIcon.svelte";
  import { describeUploadError } from "./upload-error";

  /** The pending attachments, which upload while the user types. */
  let { tray, most }: { tray: Tray; most: number } = $props();
  const { language } = usePage();
  const t = $derived(language.t.files);

  /** Items from this one on go into the next message. */
  const firstLater = $derived(tray.ready[mostInPost]);

  const stateOf = ({ state, progress, error: refusal }: Attachment) =>
    refusal
      ? describeUploadError(refusal, language, most)
      : state === "interrupted"
        ? t.interrupted
        : state === "done"
          ? t.ready
          : state === "waiting"
            ? t.waiting
            : t.sent(Math.floor(progress * 100));
</script>

<ul aria-label={t.tray} data-testid="tray">
  {#each tray.items as item (item)}
    {@const shown = item.previewable && !item.error}
    {#if item === firstLater}
      <li class="later" data-testid="tray-later">
        <span role="status">{t.later(mostInPost, tray.ready.length - mostInPost)}</span>
      </li>
    {/if}
    <li
      class:refused={item.error}
      class:shown
      data-testid="tray-item"
      data-name={item.name}
      data-state={item.state}
      title="{item.name}, {fileSize(item.size, language.formats)}"
    >
      {#if shown && item.kind === "image"}<img src={item.url} alt={item.name} />
      {:else if shown}<video src={item.url} muted playsinline preload="metadata" aria-label={item.name}></video>
      {:else}
        {#if item.error}<span class="alert"><Icon name="alert" size={20} /></span>{:else}<FileIcon
            name={item.name}
          />{/if}
        <span class="name cut">{item.name}</span>
        <span class="size">{item.error ? stateOf(item) : fileSize(item.size, language.formats)}</span>
      {/if}
      <span class="unseen" role={item.error ? "alert" : undefined}>
        {item.error ? `${item.name}: ` : ""}{stateOf(item)}
      </span>
      {#if item.state === "sending" || item.state === "waiting" || item.state === "interrupted"}
        <span class="progress" class:interrupted={item.state === "interrupted"} aria-hidden="true">
          <span style:width="{item.progress * 100}%"></span>
        </span>
      {/if}
      <span class="tools">
        {#if item.error === "unreachable" || item.error === "failed"}
          <button
            type="button"
            data-testid="tray-retry"
            title={t.load}
            aria-label={t.tryAgain(item.name)}
            onclick={() => item.retry()}
          >
            <Icon name="flip" size={15} />
          </button>
        {/if}
        <button
          type="button"
          data-testid="tray-remove"
          title={t.remove(item.name)}
          aria-label={t.remove(item.name)}
          onclick={() => tray.remove(item)}
        >
          <Icon name="close" size={15} />
        </button>
      </span>
    </li>
  {/each}
</ul>

<style>
  ul {
    grid-column: 1 / -1;
    display: flex;
    flex-wrap: wrap;
    gap: 8px;
    max-height: min(45dvh, 320px);
    padding: 12px 12px 4px;
    overflow: auto;
  }
  li {
    position: relative;
    display: grid;
    grid-template: 1fr 1fr / auto minmax(0, 1fr);
    column-gap: 10px;
    width: min(230px, 100%);
    min-height: 72px;
    padding: 8px 36px 8px 8px;
    border-radius: 14px;
    background: color-mix(in srgb, var(--ink) 6%, transparent);
    overflow: hidden;
    font-size: 0.875rem;
    line-height: 1.35;
  }
  .later {
    display: block;
    width: 100%;
    min-height: 0;
    padding: 4px 2px 0;
    border-radius: 0;
    background: none;
    color: var(--ink-soft);
  }
  .shown {
    width: 72px;
    height: 72px;
    padding: 0;
  }
  img,
  video {
    position: absolute;
    width: 100%;
    height: 100%;
    object-fit: cover;
  }
  .name {
    align-self: end;
    font-weight: 600;
  }
  .size {
    color: var(--ink-soft);
  }
  .refused {
    width: min(340px, 100%);
    grid-template-rows: auto auto;
    background: var(--alarm-wash);
  }
  .alert {
    grid-row: 1 / -1;
    align-self: center;
    padding: 0 10px;
    color: var(--alarm);
  }
  .refused .size {
    color: var(--ink);
  }
  .progress {
    position: absolute;
    inset: auto 6px 6px;
    height: 5px;
    border-radius: 999px;
    background: color-mix(in srgb, var(--paper) 75%, transparent);
    overflow: hidden;
  }
  .progress span {
    display: block;
    height: 100%;
    background: var(--ember-bright);
    transition: width 0.2s linear;
  }
  .interrupted span {
    background: var(--line-strong);
  }
  .tools {
    position: absolute;
    top: 4px;
    right: 4px;
    display: flex;
    gap: 2px;
  }
  button {
    display: grid;
    place-items: center;
    width: 26px;
    height: 26px;
    border-radius: 999px;
    background: rgb(17 12 10 / 0.6);
    color: #fffaf2;
  }
  button:hover {
    background: rgb(17 12 10 / 0.85);
  }
</style>
