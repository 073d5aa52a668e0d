<script lang="ts">
  import { usePage } from "../state/context";
  import Icon from "./Icon.svelte";

  /** Says, before joining, that the server transcribes a room. It must stay visible at every screen size. */
  let { testid }: { testid: string } = $props();
  const { language } = usePage();
</script>

<span role="status" data-testid={testid}><Icon name="captions" size={18} /> {language.t.captions.notice}</span>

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
</style>
