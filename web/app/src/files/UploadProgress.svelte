<script lang="ts">
  import type { Upload } from "@hubbub/client";
  import { usePage } from "../state/context";
  import { toUploadError } from "./uploads/tray.svelte";
  import { describeUploadError } from "./upload-error";

  interface Props {
    uploads: readonly Upload[];
    failed: boolean;
    /** Rendered beside a file's icon, in place of its size. */
    beside: boolean;
    onstop: () => void;
  }
  /** The upload progress or errors of a pending message. */
  let { uploads, failed, beside, onstop }: Props = $props();
  const { language } = usePage();
  const t = $derived(language.t.files);

  const size = $derived(uploads.reduce((sum, { file }) => sum + file.size, 0) || 1);
  let progress = $state(0);
  let interrupted = $state(false);
  const percent = $derived(Math.floor(progress * 100));

  $effect(() => {
    const read = () => {
      progress = uploads.reduce((sum, upload) => sum + upload.progress * upload.file.size, 0) / size;
      interrupted = uploads.some(({ state }) => state === "interrupted");
    };
    read();
    const stops = uploads.map((upload) => upload.on("change", read));
    return () => stops.forEach((stop) => stop());
  });
</script>

{#if failed}
  {#each uploads as { error, file }, i (i)}
    {#if error}<p class="refused">
        {file.name ? `${file.name}: ` : ""}{describeUploadError(toUploadError(error), language)}
      </p>{/if}
  {/each}
{:else if progress < 1 || interrupted}
  <div class="sending" class:beside data-testid="post-sending">
    <progress max="1" value={progress} aria-label={t.sent(percent)}></progress>
    <span>{interrupted ? t.interrupted : `${percent}%`}</span>
    <button type="button" onclick={onstop}>{t.stop}</button>
  </div>
{/if}

<style>
  /* Overlays the last file, so completion causes no layout shift. */
  .sending {
    position: absolute;
    bottom: 12px;
    left: 10px;
    max-width: calc(100% - 20px);
    display: flex;
    align-items: center;
    gap: 10px;
    padding: 0 6px 0 12px;
    border-radius: 999px;
    background: var(--raised);
    box-shadow: inset 0 0 0 1px var(--line);
    font-size: 0.8125rem;
    line-height: 24px;
    font-variant-numeric: tabular-nums;
    white-space: nowrap;
  }
  .beside {
    bottom: 8px;
    left: 62px;
    max-width: calc(100% - 72px);
  }
  progress {
    flex: 0 1 120px;
    min-width: 30px;
    height: 5px;
    accent-color: var(--ember);
  }
  span {
    overflow: hidden;
    text-overflow: ellipsis;
  }
  button {
    flex: none;
    padding: 0 6px;
    font-weight: 700;
    text-decoration: underline;
    text-underline-offset: 3px;
  }
  .refused {
    font-size: 0.875rem;
    color: var(--alarm);
  }
</style>
