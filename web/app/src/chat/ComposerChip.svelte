<script lang="ts">
  import Icon, { type IconName } from "../ui/Icon.svelte";

  interface Props {
    icon: IconName;
    text: string;
    /** The cancel button's label. */
    stop: string;
    testid: string;
    to?: string;
    private?: boolean;
    onstop: () => void;
  }
  /** The chip above the composer for a reply, edit or private message. */
  let { icon, text, stop, testid, to, private: secret = false, onstop }: Props = $props();
</script>

<p class:secret data-testid="{testid}-target" data-to={to}>
  <Icon name={icon} size={17} />
  <span class="cut">{text}</span>
  <button type="button" data-testid="{testid}-cancel" aria-label={stop} title={stop} onclick={onstop}>
    <Icon name="close" size={16} />
  </button>
</p>

<style>
  p {
    grid-column: 1 / -1;
    display: flex;
    align-items: center;
    gap: 7px;
    padding: 8px 8px 0 16px;
    font-size: 0.875rem;
    font-weight: 600;
    color: var(--ember);
  }
  .secret {
    color: var(--dusk);
  }
  button {
    flex: none;
    display: grid;
    place-items: center;
    width: 28px;
    height: 28px;
    margin-left: auto;
    border-radius: 999px;
  }
  button:hover {
    background: color-mix(in srgb, currentColor 16%, transparent);
  }
</style>
