<script lang="ts">
  /** The Hubbub logo. */
  let { size = 32 }: { size?: number } = $props();
</script>

<svg
  viewBox="0 0 40 40"
  width={size}
  height={size}
  fill="none"
  stroke-linecap="round"
  stroke-width="4"
  aria-hidden="true"
>
  <path class="outer" d="M5 36V20a15 15 0 0 1 30 0v16" />
  <path class="inner" d="M12.500 36V20.500a7.500 7.500 0 0 1 15 0V36" />
  <circle cx="20" cy="32.500" r="3.500" />
</svg>

<style>
  .outer {
    stroke: color-mix(in oklab, var(--ember), var(--paper) 45%);
  }
  .inner {
    stroke: var(--ember);
  }
  circle {
    fill: var(--ember);
  }
</style>
