<script lang="ts">
  import { usePage } from "../state/context";
  import Icon from "./Icon.svelte";

  /** Says before joining that a room is end-to-end encrypted. */
  const { language } = usePage();
</script>

<span data-testid="encryption-notice"><Icon name="shield" size={18} /> {language.t.encryption.state.on}</span>

<style>
  span {
    display: flex;
    align-items: center;
    gap: 8px;
    padding: 8px 14px;
    border-radius: var(--radius);
    background: var(--moss-wash);
    color: var(--moss);
    font-weight: 600;
    line-height: 1.35;
  }
</style>
