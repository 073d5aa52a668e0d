<script lang="ts">
  import type { WebPage } from "@hubbub/client";

  interface Props {
    link: WebPage;
    /** The preview is still a placeholder. */
    awaited: boolean;
    /** Called when it scrolls out of view. */
    onunseen: () => void;
  }
  /** A link preview. Its size is fixed, so loading causes no layout shift. */
  let { link, awaited, onunseen }: Props = $props();
  let broken = $state(false);

  function watch(element: HTMLElement) {
    if (!awaited) return;
    const observer = new IntersectionObserver(([seen]) => !seen!.isIntersecting && onunseen());
    observer.observe(element);
    return () => observer.disconnect();
  }
</script>

<a
  href={link.url}
  target="_blank"
  rel="noopener noreferrer nofollow"
  data-testid="link-preview"
  data-awaited={awaited}
  {@attach watch}
  class:pictured={link.picture && !broken}
>
  <span class="words">
    <span class="site cut">{link.site}</span>
    <span class="title cut" dir="auto">{link.title}</span>
    {#if link.text}<span class="about cut" dir="auto">{link.text}</span>{/if}
  </span>
  {#if link.picture && !broken}<img
      src={link.picture}
      alt=""
      width="84"
      height="84"
      loading="lazy"
      onerror={() => (broken = true)}
    />{/if}
</a>

<style>
  a {
    display: flex;
    width: 100%;
    max-width: 420px;
    height: 84px;
    margin: 6px 0 4px;
    overflow: hidden;
    border-radius: 14px;
    background: color-mix(in srgb, var(--ink) 5%, transparent);
    color: inherit;
    text-decoration: none;
  }
  a:hover {
    background: color-mix(in srgb, var(--ink) 9%, transparent);
  }
  .words {
    flex: 1;
    display: flex;
    flex-direction: column;
    justify-content: center;
    min-width: 0;
    padding: 0 14px;
    line-height: 1.35;
  }
  .site,
  .about {
    font-size: 0.8125rem;
    color: var(--ink-soft);
  }
  .title {
    font-size: 0.9375rem;
    font-weight: 600;
  }
  img {
    flex: none;
    width: 84px;
    height: 84px;
    object-fit: cover;
  }
</style>
