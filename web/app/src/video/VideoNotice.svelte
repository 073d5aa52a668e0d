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
  /* A small tile has badges in its corners, so a reason covers the initials, and a choice is only an icon. */
  @container (max-width: 190px) {
    .notice:not(.chosen) .pill {
      align-self: center;
      min-height: 30px;
      margin: 0;
      padding: 2px 6px;
      background: #3a302b;
      font-size: 0.6875rem;
      text-align: center;
    }
    .notice:not(.chosen) .pill > :global(svg),
    .chosen .words {
      display: none;
    }
    .chosen .pill {
      justify-self: start;
      margin: 3px;
      padding: 4px;
    }
  }
  @keyframes wait {
    from {
      visibility: hidden;
    }
  }
</style>
