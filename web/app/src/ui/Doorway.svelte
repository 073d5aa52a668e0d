<script lang="ts">
  import { initials } from "../text/initials";

  interface Props {
    /** The name whose initials are shown. */
    name?: string;
    /** The audio level from 0 to 1, read on each frame. */
    level?: (() => number) | undefined;
    dark?: boolean;
  }
  let { name = "", level, dark = false }: Props = $props();

  // Nested arches, outermost first: [half width, top].
  const arches = [
    [190, 20],
    [154, 62],
    [118, 104],
    [84, 146],
  ] as const;
  const path = (half: number, top: number) =>
    `M${200 - half} 440V${top + half}a${half} ${half} 0 0 1 ${2 * half} 0V440Z`;

  const lights: SVGPathElement[] = $state([]);

  $effect(() => {
    if (!level) return;
    let shown = 0;
    let frame = requestAnimationFrame(function draw() {
      const now = Math.sqrt(Math.min(1, level?.() ?? 0));
      shown += (now - shown) * (now > shown ? 0.5 : 0.09);
      // Louder audio lights more arches, from the inside out.
      lights.forEach((light, i) => {
        const from = (arches.length - 1 - i) / (arches.length + 0.6);
        light.style.opacity = Math.min(1, Math.max(0, (shown - from) * 3.2)).toFixed(3);
      });
      frame = requestAnimationFrame(draw);
    });
    return () => {
      cancelAnimationFrame(frame);
      for (const light of lights) light?.style.removeProperty("opacity");
    };
  });
</script>

<svg viewBox="0 18 400 418" preserveAspectRatio="xMidYMax meet" aria-hidden="true" class:dark>
  {#each arches as [half, top], i (half)}
    <path class="arch a{i}" d={path(half, top)} />
    <path class="light a{i}" d={path(half, top)} bind:this={lights[i]} />
  {/each}
  <path class="room" d={path(52, 188)} />
  {#if name.trim()}
    <text x="200" y="318" text-anchor="middle">{initials(name)}</text>
  {/if}
</svg>

<style>
  svg {
    display: block;
    width: 100%;
    height: 100%;
  }
  .light {
    opacity: 0;
  }
  .a0 {
    fill: #eed9bf;
  }
  .a1 {
    fill: #e9be97;
  }
  .a2 {
    fill: #dd935f;
  }
  .a3 {
    fill: #bf5a2c;
  }
  .light.a0 {
    fill: #fbd9a6;
  }
  .light.a1 {
    fill: #fcc078;
  }
  .light.a2 {
    fill: #f9a04f;
  }
  .light.a3 {
    fill: #ee7a35;
  }
  .room {
    fill: #ffe9c9;
  }
  text {
    font-family: var(--display);
    font-weight: 700;
    font-size: 44px;
    fill: #4a1f0d;
  }
  .dark .room {
    fill: #5b3424;
  }
  .dark .a3 {
    fill: #93563a;
  }

  :global([data-theme="dark"]) {
    .a0 {
      fill: #241a15;
    }
    .a1 {
      fill: #38241b;
    }
    .a2 {
      fill: #5e3320;
    }
    .a3 {
      fill: #9c4b22;
    }
    .light.a0 {
      fill: #6b3a20;
    }
    .light.a1 {
      fill: #a2542a;
    }
    .light.a2 {
      fill: #d9773a;
    }
    .light.a3 {
      fill: #f6a35c;
    }
    .room {
      fill: #ffdcab;
    }
    .dark .room {
      fill: #1a110d;
    }
    .dark .a3 {
      fill: #4b2c1e;
    }
  }
</style>
