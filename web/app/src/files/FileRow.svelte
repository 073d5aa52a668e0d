<script lang="ts">
  import type { PostFile } from "@hubbub/client";
  import type { ChatFiles } from "../state/room/chat-files.svelte";
  import { usePage } from "../state/context";
  import { fileSize } from "../text/files";
  import Icon from "../ui/Icon.svelte";
  import FileIcon from "./FileIcon.svelte";

  /** A file without a preview: name, size and download link. */
  let { file, files, sending }: { file: PostFile; files: ChatFiles; sending: boolean } = $props();
  const { language } = usePage();
  const t = $derived(language.t.files);
</script>

<div class="file" data-testid="post-file">
  <FileIcon name={file.name} />
  <span class="name cut" title={file.name}>{file.name}</span>
  <span class="size">{fileSize(file.size, language.formats)}</span>
  {#if !sending}
    <a
      class="icon-button"
      href={files.url(file, "download") || undefined}
      download={file.name}
      data-testid="download"
      title={t.download}
      aria-label={t.downloadName(file.name)}
    >
      <Icon name="download" />
    </a>
  {/if}
</div>

<style>
  .file {
    display: grid;
    grid-template: auto auto / auto minmax(0, 1fr) auto;
    align-items: center;
    column-gap: 12px;
    width: min(100%, 400px);
    padding: 8px 8px 8px 10px;
    border-radius: 16px;
    background: var(--raised);
    box-shadow: inset 0 0 0 1px var(--line);
    line-height: 1.35;
  }
  .name {
    align-self: end;
    font-weight: 600;
  }
  .size {
    grid-column: 2;
    align-self: start;
    font-size: 0.8125rem;
    color: var(--ink-soft);
  }
  a {
    grid-area: 1 / 3 / -1;
  }
</style>
