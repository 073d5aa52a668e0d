<script lang="ts">
  import type { Snippet } from "svelte";
  import type { HTMLAttributes } from "svelte/elements";
  import Icon, { type IconName } from "./Icon.svelte";

  interface Props extends Pick<HTMLAttributes<HTMLSpanElement>, "role" | "title"> {
    icon: IconName;
    testid: string;
    tone?: "alarm" | "safe";
    /** Omits the background, for use within a line of text. */
    compact?: boolean;
    nowrap?: boolean;
    children: Snippet;
  }
  /** A fact about a room that affects privacy, such as a recording. */
  let { icon, testid, tone = "alarm", compact = false, nowrap = false, role, title, children }: Props = $props();
</script>

<span class:safe={tone === "safe"} class:compact class:nowrap {role} {title} data-testid={testid}>
  <Icon name={icon} size={compact ? 15 : 18} />
  {@render children()}
</span>

<style>
  span {
    display: flex;
    align-items: center;
    gap: 8px;
    padding: 8px 14px;
    border-radius: var(--radius);
    background: var(--alarm-wash);
    color: var(--alarm);
    font-weight: 600;
    line-height: 1.35;
  }
  .safe {
    background: var(--moss-wash);
    color: var(--moss);
  }
  .compact {
    gap: 4px;
    padding: 0;
    background: none;
    font-size: 0.875rem;
  }
  .nowrap {
    white-space: nowrap;
  }
</style>
