<script lang="ts">
  import type { PostFile } from "@hubbub/client";
  import { usePage } from "../state/context";
  import { describeFiles } from "../text/files";

  interface Props {
    files: readonly PostFile[];
    urlOf: (file: PostFile, as?: "preview") => string;
    /** The message text. With text, a thumbnail needs no label. */
    text: string;
  }
  /** An inline summary of attachments: the first thumbnail and a label. */
  let { files, urlOf, text }: Props = $props();
  const { language } = usePage();
  const picture = $derived(files.find(({ kind, width }) => kind === "image" && width));
  const source = $derived(picture && urlOf(picture, picture.preview && "preview"));
</script>

{#if source}<img
    src={source}
    alt={text === "" ? "" : describeFiles(files, language.t.files)}
    loading="lazy"
  />{/if}{#if text === "" || !source}<span class="words">
    {describeFiles(files, language.t.files)}{text === "" ? "" : " · "}
  </span>{/if}

<style>
  img {
    flex: none;
    width: 30px;
    height: 30px;
    border-radius: 7px;
    object-fit: cover;
    vertical-align: middle;
    margin-right: 6px;
  }
  .words {
    color: var(--ink-soft);
  }
</style>
