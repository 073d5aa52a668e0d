<script lang="ts">
  import type { Snippet } from "svelte";
  import type { HTMLAnchorAttributes } from "svelte/elements";
  import { useHome } from "../state/context";
  import { pathOfView, type View } from "../text/view";

  interface Props extends HTMLAnchorAttributes {
    to: View;
    unread: boolean;
    /** The width of the leading avatar or icon in CSS pixels. */
    picture: number;
    children: Snippet;
  }
  /** A sidebar link to a room or conversation. Its `.name` is bold while there are unread messages. */
  let { to, unread, picture, children, ...rest }: Props = $props();
  const home = useHome();
  const href = $derived(pathOfView(to));
  const current = $derived(pathOfView(home.view) === href);

  /** Scrolls the current row into view, including after navigating by link or search. */
  function inView(row: HTMLElement) {
    if (current) row.scrollIntoView({ block: "nearest" });
  }

  function onclick(event: MouseEvent) {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    home.show(to);
  }
</script>

<a
  {href}
  class="line-button"
  class:current
  class:unread
  aria-current={current ? "page" : undefined}
  style:--picture="{picture}px"
  {...rest}
  {onclick}
  {@attach inView}
>
  {@render children()}
</a>

<style>
  a {
    display: grid;
    grid-template-columns: var(--picture) minmax(0, 1fr) auto;
    gap: 0 10px;
    min-height: 0;
    padding-block: 6px;
  }
  .current,
  .current:hover {
    background: var(--surface);
    box-shadow: inset 0 0 0 1px var(--line);
  }
  /* The drop target while dragging a user. */
  a[data-over="true"] {
    background: var(--ember-wash);
    box-shadow: inset 0 0 0 2px var(--ember);
  }
  a :global(.name) {
    font-weight: 500;
  }
  .unread :global(.name) {
    font-weight: 700;
  }
</style>
