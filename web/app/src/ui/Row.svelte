<script lang="ts">
  import type { User } from "@hubbub/client";
  import type { Snippet } from "svelte";
  import { usePage } from "../state/context";
  import PersonName from "./PersonName.svelte";

  interface Props {
    /** A text, or a user. */
    title: string | User;
    /** A higher rank has decided what the row shows: a note replaces the tools. */
    locked?: boolean | undefined;
    /** Beside the title. */
    badge?: string | undefined;
    line?: string;
    /** A second line. */
    note?: string | undefined;
    mark?: Snippet;
    tools?: Snippet;
    /** Expanded content below the row. */
    children?: Snippet;
    /** Test attributes. */
    [data: `data-${string}`]: string;
  }
  /** A list row for a device, user or link. */
  let { title, locked, badge, line, note, mark, tools, children, ...data }: Props = $props();
  const { language } = usePage();
</script>

<li {...data}>
  <div class="row">
    {@render mark?.()}
    <div class="words">
      <span class="title">
        <strong>
          {#if typeof title === "string"}{title}{:else}<PersonName person={title} />{/if}
        </strong>{#if badge}<span class="badge">{badge}</span>{/if}
      </span>
      {#if line}<span class="line">{line}</span>{/if}
      {#if note}<span class="line" data-testid="row-note">{note}</span>{/if}
      {#if locked}<span class="line" data-testid="locked-decision">{language.t.people.locked}</span>{/if}
    </div>
    {#if tools && !locked}<div class="tools">{@render tools()}</div>{/if}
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
    grid-template-columns: minmax(0, 1fr);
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
    min-width: 0;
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
