<script lang="ts">
  import { usePage } from "../state/context";
  import Icon from "../ui/Icon.svelte";

  /** Marks a screen that arrives late. `top` is the distance from the top of a positioned parent. */
  let { top = "8px" }: { top?: string } = $props();
  const { language } = usePage();
  const t = $derived(language.t.video);
</script>

<span class="delayed" data-testid="video-delayed" title={t.delayedWhy} style:top>
  <Icon name="clock" size={14} />
  {t.delayed}
</span>

<style>
  .delayed {
    position: absolute;
    left: 50%;
    display: flex;
    align-items: center;
    gap: 5px;
    padding: 3px 10px;
    transform: translateX(-50%);
    border-radius: 12px;
    background: rgb(17 12 10 / 0.72);
    color: #fffaf2;
    font-size: 0.8125rem;
    font-weight: 600;
    line-height: 1.25;
    white-space: nowrap;
  }
</style>
