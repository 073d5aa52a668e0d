<script lang="ts">
  import { usePage } from "../state/context";
  import Icon from "../ui/Icon.svelte";

  /** Stands above a call's chat, which the shield in the call's header does not cover. */
  const { language } = usePage();
</script>

<p data-testid="call-chat-unencrypted"><Icon name="unlock" size={17} />{language.t.encryption.callChat}</p>

<style>
  p {
    display: grid;
    grid-template-columns: auto 1fr;
    align-items: center;
    gap: 8px;
    margin: 0 12px 6px;
    padding: 6px 10px;
    border-radius: 10px;
    font-size: 0.8125rem;
    font-weight: 600;
    color: var(--ink-soft);
    background: var(--paper-deep);
  }
</style>
