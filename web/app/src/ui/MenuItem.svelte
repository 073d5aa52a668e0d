<script lang="ts">
  import type { Snippet } from "svelte";
  import Icon, { type IconName } from "./Icon.svelte";

  interface Props {
    icon: IconName;
    testid?: string;
    disabled?: boolean;
    /** A theme color token. */
    colour?: "alarm" | "dusk";
    onclick: () => void;
    children: Snippet;
  }
  /** A menu item with an icon. */
  let { icon, testid, disabled = false, colour, onclick, children }: Props = $props();
</script>

<button
  type="button"
  class="line-button"
  data-testid={testid}
  {disabled}
  style:color={colour && `var(--${colour})`}
  {onclick}
>
  <Icon name={icon} size={19} />
  {@render children()}
</button>

<style>
  button {
    min-height: 44px;
    font-weight: 600;
  }
  button:disabled {
    background: none;
    opacity: 0.5;
  }
</style>
