<script lang="ts">
  /** An audio level meter. Reads `level` (0 to 1) on each frame. */
  let {
    level,
    label,
    testid,
    onlevel,
  }: { level: () => number; label: string; testid?: string; onlevel?: (level: number) => void } = $props();

  let bar: HTMLElement;
  let ariaValue = $state(0);

  $effect(() => {
    let shown = 0;
    let ariaUpdatedAt = 0;
    let frame = requestAnimationFrame(function draw(now) {
      const current = level();
      onlevel?.(current);
      shown += (current - shown) * (current > shown ? 0.6 : 0.15);
      bar.style.transform = `scaleX(${(1 - Math.min(1, Math.sqrt(shown))).toFixed(3)})`;
      if (now - ariaUpdatedAt > 500) {
        ariaUpdatedAt = now;
        ariaValue = Math.round(Math.min(1, shown) * 100);
      }
      frame = requestAnimationFrame(draw);
    });
    return () => cancelAnimationFrame(frame);
  });
</script>

<div
  class="meter"
  role="meter"
  aria-label={label}
  aria-valuemin="0"
  aria-valuemax="100"
  aria-valuenow={ariaValue}
  data-testid={testid}
>
  <div class="cover" bind:this={bar}></div>
</div>

<style>
  .meter {
    position: relative;
    height: 12px;
    border-radius: 999px;
    overflow: hidden;
    background: linear-gradient(90deg, var(--moss), var(--moss) 62%, var(--ember-bright) 88%);
    mask-image: repeating-linear-gradient(90deg, #000 0 8px, transparent 8px 11px);
  }
  .cover {
    position: absolute;
    inset: 0;
    background: var(--line);
    transform-origin: right;
  }
</style>
