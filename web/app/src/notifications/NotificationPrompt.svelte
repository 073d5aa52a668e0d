<script lang="ts">
  import { useNotifications, usePage } from "../state/context";

  /** Offers once to enable notifications. */
  const { language } = usePage();
  const notifications = useNotifications();
  const t = $derived(language.t.notifications);
</script>

{#if notifications.shouldOffer}
  <aside aria-labelledby="notifications-offer" data-testid="notifications-offer">
    <p id="notifications-offer">{t.offer}</p>
    <div>
      <button
        type="button"
        class="button"
        data-testid="notifications-yes"
        disabled={notifications.working}
        onclick={() => notifications.turnOn()}
      >
        {t.yes}
      </button>
      <button type="button" class="button quiet" data-testid="notifications-no" onclick={() => notifications.decline()}>
        {t.no}
      </button>
    </div>
  </aside>
{/if}

<style>
  aside {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: 4px 16px;
    /* Match the composer's width. */
    margin: 0 max(14px, (100cqw - 830px) / 2) 8px;
    padding: 8px 8px 8px 16px;
    border-radius: 16px;
    background: var(--ember-wash);
  }
  div {
    display: flex;
    gap: 4px;
  }
</style>
