<script lang="ts">
  import { usePage } from "../state/context";
  import { polyline, type Point } from "./series";

  interface Props {
    label: string;
    points: readonly Point[];
    format: (value: number) => string;
    /** The lowest top of the scale, so that noise does not look like a peak. */
    scale: number;
  }
  /** A sparkline of the last hour, with its latest and highest values as text. */
  let { label, points, format, scale }: Props = $props();
  const { language } = usePage();
  const peak = $derived(Math.max(0, ...points.map(({ value }) => value)));
  const line = $derived(polyline(points, Math.max(peak, scale)));
</script>

<figure data-testid="chart">
  <figcaption>
    <span>{label}</span>
    <strong>{format(points.at(-1)?.value ?? 0)}</strong>
    <span>{language.t.admin.overview.peak(format(peak))}</span>
  </figcaption>
  <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
    <polygon points="{line} 100,100 {line.split(',')[0]},100" />
    <polyline points={line} />
  </svg>
</figure>

<style>
  figure {
    margin: 0;
    padding: 12px;
    border: 1px solid var(--line);
    border-radius: var(--radius);
    background: var(--raised);
  }
  figcaption {
    display: grid;
    font-size: 0.8125rem;
    color: var(--ink-soft);
  }
  strong {
    font-size: 1.25rem;
    color: var(--ink);
  }
  svg {
    display: block;
    width: 100%;
    height: 40px;
    margin-top: 8px;
    overflow: visible;
    border-bottom: 1px solid var(--line);
  }
  polygon {
    fill: var(--ember-wash);
  }
  polyline {
    fill: none;
    stroke: var(--ember);
    stroke-width: 1.5;
    stroke-linejoin: round;
    vector-effect: non-scaling-stroke;
  }
</style>
