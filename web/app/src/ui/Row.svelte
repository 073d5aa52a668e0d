<script lang="ts">
  import type { Snippet } from "svelte";

  interface Props {
    title: string;
    /** Beside the title. */
    badge?: string | undefined;
    line?: string;
    mark?: Snippet;
    tools?: Snippet;
    /** Expanded content below the row. */
    children?: Snippet;
    /** Test attributes. */
    [data: `data-${string}`]: string;
  }
  /** A list row for a device, user or link. */
  let { title, badge, line, mark, tools, children, ...data }: Props = $props();
</script>

<li {...data}>
  <div class="row">
    {@render mark?.()}
    <div class="words">
      <span class="title">
        <strong>{title}</strong>{#if badge}<span class="badge">{badge}</span>{/if}
      </span>
      {#if line}<span class="line">{line}</span>{/if}
    </div>
    {#if tools}<div class="tools">{@render tools()}</div>{/if}
  </div>
  {@render children?.()}
</li>

<style>
  li {
    padding: 8px 0;
  }
  li + :global(li) {
    border-top: 1px solid var(--line);
  }
  .row {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 4px 12px;
    min-height: 44px;
  }
  .words {
    flex: 1 1 130px;
    display: grid;
    min-width: 0;
    line-height: 1.35;
  }
  .title {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 8px;
    min-width: 0;
  }
  strong {
    font-weight: 600;
    overflow-wrap: anywhere;
  }
  .line {
    font-size: 0.875rem;
    color: var(--ink-soft);
    overflow-wrap: anywhere;
  }
  .tools {
    flex: none;
    margin-left: auto;
    display: flex;
    align-items: center;
    gap: 4px;
  }
</style>
