<script lang="ts">
  import type { Snippet } from "svelte";
  import { useEmoji } from "../emoji/use-emoji";
  import { safeHref } from "../text/key-address";
  import type { Inline, Named, TextBlock } from "../text/markdown";
  import { isEmoji, markdown } from "../text/markdown";
  import { roomCardsIn } from "../text/room-address";
  import { expandShortcodes, mayHaveShortcode } from "../text/shortcode";
  import BotButton from "./BotButton.svelte";
  import Prose from "./Prose.svelte";
  import RoomLink from "./RoomLink.svelte";
  import Spoiler from "./Spoiler.svelte";

  type Link = Extract<Inline, { kind: "link" }>;

  interface Props {
    text: string;
    /** Whether the message is end-to-end encrypted, which rules out custom emoji. */
    encrypted: boolean;
    mentioned?: readonly Named[];
    /** The present name of a mentioned user, which is shown in place of the written one. */
    nameOf?: ((user: string) => string | undefined) | undefined;
    /** The user's id, to highlight their mentions. */
    self?: string;
    /** Rendered at the end of the text. */
    after?: Snippet | undefined;
    /** Set for a bot's message, to enable its buttons. */
    onpress?: ((command: string) => Promise<boolean>) | undefined;
  }
  let { text, encrypted, mentioned = [], nameOf, self = "", after, onpress }: Props = $props();
  const blocks = $derived(markdown(text, mentioned));
  const cards = $derived(roomCardsIn(blocks, location.origin));
  const catalog = useEmoji();
  const large = $derived(isEmoji(expandShortcodes(text, (name) => catalog.find(name, encrypted) && "🙂")));

  function mentionText({ user, text: written }: Extract<Inline, { kind: "mention" }>): string {
    const name = user === "*" || user.startsWith("group:") ? undefined : nameOf?.(user);
    return name === undefined ? written : `@${name}`;
  }

  $effect(() => {
    if (mayHaveShortcode(text)) catalog.load();
  });
</script>

{#snippet inline(nodes: readonly Inline[])}
  {#each nodes as node, i (i)}{#if node.kind === "text"}<Prose
        text={node.text}
        {encrypted}
      />{:else if node.kind === "spoiler"}{@render spoiler(
        node.text,
        node.blocks,
      )}{:else if node.kind === "link"}{@render link(node)}{:else if node.kind === "code"}<code>
        {node.text}
      </code>{:else if node.kind === "button"}{#if onpress}<BotButton
          label={node.text}
          command={node.command}
          {onpress}
        />{:else}[{node.text}]({node.command}){/if}{:else if node.kind === "mention"}<span
        class="mention"
        class:self={node.user === self || node.user === "*"}
      >
        {mentionText(node)}
      </span>{:else if node.kind === "bold"}<strong>
        {@render inline(node.children)}
      </strong>{:else if node.kind === "italic"}<em>{@render inline(node.children)}</em>{:else}<s>
        {@render inline(node.children)}
      </s>{/if}{/each}
{/snippet}

{#snippet link(node: Link)}
  {@const address = cards.get(node)}
  {#if address}<RoomLink href={node.href} {address} {encrypted}>{@render anchor(node)}</RoomLink>{:else}{@render anchor(
      node,
    )}{/if}
{/snippet}

{#snippet anchor({ href, text: label }: Link)}
  <a href={safeHref(href)} title={href} target="_blank" rel="noopener noreferrer nofollow">{label}</a>
{/snippet}

{#snippet spoiler(source: string, inside: readonly TextBlock[])}
  {@const only = inside.length === 1 && inside[0]?.kind === "paragraph" ? inside[0] : undefined}
  <!-- An edited spoiler is covered again. -->
  {#key source}
    <Spoiler block={!only}>
      {#if only}{@render inline(only.children)}{:else}{@render all(inside)}{/if}
    </Spoiler>
  {/key}
{/snippet}

{#snippet all(nodes: readonly TextBlock[], after?: Snippet)}
  {#each nodes as node, i (i)}
    {#if node.kind === "paragraph"}
      <p class:large dir="auto">
        {@render inline(node.children)}{#if i === nodes.length - 1}{@render after?.()}{/if}
      </p>
    {:else if node.kind === "heading"}
      <!-- One level below the author's name. Writers choose a heading by its size, which would skip levels. -->
      <h4 class="heading level-{node.level}" dir="auto">{@render inline(node.children)}</h4>
    {:else if node.kind === "code"}
      <pre dir="ltr">{#if node.language}<span>{node.language}</span>{/if}<code>{node.text}</code></pre>
    {:else if node.kind === "quote"}
      <blockquote>{@render all(node.children)}</blockquote>
    {:else if node.start === null}
      <ul style:--depth={node.depth}>
        {#each node.items as item, at (at)}<li dir="auto">{@render inline(item)}</li>{/each}
      </ul>
    {:else}
      <ol class:bracket={node.delimiter === ")"} style:--depth={node.depth} start={node.start}>
        {#each node.items as item, at (at)}<li dir="auto">{@render inline(item)}</li>{/each}
      </ol>
    {/if}
  {/each}
{/snippet}

<div class="text">
  {@render all(blocks, after)}
  {#if blocks.at(-1)?.kind !== "paragraph"}{@render after?.()}{/if}
</div>

<style>
  .text {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 6px;
    overflow-wrap: anywhere;
    line-height: 1.45;
  }
  p {
    white-space: pre-wrap;
  }
  .large {
    font-size: 2.125rem;
    line-height: 1.25;
  }
  .heading {
    margin: 0;
    font: 700 1.0625rem / 1.3 var(--display);
    letter-spacing: -0.01em;
  }
  .heading:not(:first-child) {
    margin-top: 6px;
  }
  .level-1 {
    font-size: 1.5rem;
  }
  .level-2 {
    font-size: 1.25rem;
  }
  a {
    color: var(--ember);
    text-decoration-thickness: 1px;
    text-underline-offset: 3px;
  }
  a:hover {
    text-decoration-thickness: 2px;
  }
  code {
    padding: 0.1em 0.35em;
    border-radius: 6px;
    background: color-mix(in srgb, var(--ink) 8%, transparent);
    font-family: ui-monospace, "SF Mono", Menlo, Consolas, "Noto Sans Mono", monospace;
    font-size: 0.875em;
  }
  pre {
    margin: 0;
    padding: 10px 12px;
    border-radius: 12px;
    background: color-mix(in srgb, var(--ink) 7%, transparent);
    overflow-x: auto;
    line-height: 1.5;
  }
  pre code {
    padding: 0;
    background: none;
    overflow-wrap: normal;
  }
  pre span {
    display: block;
    margin-bottom: 2px;
    font-family: var(--text);
    font-size: 0.75rem;
    color: var(--ink-soft);
    user-select: none;
  }
  blockquote {
    display: grid;
    gap: 6px;
    margin: 0;
    padding-left: 12px;
    border-left: 3px solid var(--line-strong);
    color: var(--ink-soft);
  }
  ul,
  ol {
    display: grid;
    gap: 2px;
    padding-inline-start: calc(1.4em + 1.4em * var(--depth));
  }
  /* Adjacent lists continue each other, renumbered or nested. */
  :is(ul, ol) + :is(ul, ol) {
    margin-top: -4px;
  }
  ul {
    list-style: disc;
  }
  ol {
    list-style: decimal;
  }
  @counter-style bracket {
    system: extends decimal;
    suffix: ") ";
  }
  .bracket {
    list-style: bracket;
  }
  .mention {
    padding: 0 0.2em;
    border-radius: 6px;
    background: color-mix(in srgb, var(--ink) 8%, transparent);
    font-weight: 600;
  }
  .mention.self {
    background: color-mix(in srgb, var(--mention-line) 36%, transparent);
    color: var(--ink);
  }
</style>
