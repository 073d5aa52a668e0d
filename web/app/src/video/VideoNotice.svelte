<script lang="ts">
  import Icon from "../ui/Icon.svelte";

  interface Props {
    /** Why the video is absent. */
    text: string;
    /** The user's own choice, which is shown without delay. */
    chosen?: boolean;
  }
  /** Covers a positioned parent, whose label has the text for screen readers. */
  let { text, chosen = false }: Props = $props();
</script>

<span class="notice" class:chosen data-testid="video-notice" aria-hidden="true">
  <span class="pill"><Icon name={chosen ? "eye-off" : "video-off"} size={15} /><span class="words">{text}</span></span>
</span>

<style>
  .notice {
    position: absolute;
    inset: 0;
    display: grid;
    place-items: end center;
    container-type: inline-size;
    pointer-events: none;
  }
  /* A reason that passes within a second, as while slots change hands, is not worth showing. */
  .notice:not(.chosen) {
    animation: wait 1s step-end !important;
  }
  .pill {
    display: flex;
    align-items: center;
    gap: 6px;
    max-width: calc(100% - 8px);
    margin-bottom: 6px;
    padding: 3px 10px;
    border-radius: 12px;
    background: rgb(17 12 10 / 0.72);
    color: #fffaf2;
    font-size: 0.8125rem;
    font-weight: 600;
    line-height: 1.25;
  }
  @container (max-width: 190px) {
    .pill {
      margin-bottom: 4px;
      padding: 2px 6px;
      font-size: 0.6875rem;
    }
    .pill > :global(svg) {
      display: none;
    }
  }
  @keyframes wait {
    from {
      visibility: hidden;
    }
  }
</style>
