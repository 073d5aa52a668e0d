<script lang="ts">
  import { openReports, openServerSettings } from "../state/app/global-dialogs.svelte";
  import { useConnection, useHome, usePage } from "../state/context";
  import Icon, { type IconName } from "../ui/Icon.svelte";

  /** What needs a moderator: open reports, accounts that wait for approval, and a pause that only they can end. */
  const page = usePage();
  const connection = useConnection();
  const home = useHome();
  const t = $derived(page.language.t.moderation);
</script>

{#snippet queue(testid: string, icon: IconName, title: string, count: number, onclick: () => void)}
  {#if count > 0}
    <div>
      <button type="button" class="line-button" data-testid={testid} aria-haspopup="dialog" {onclick}>
        <Icon name={icon} size={20} />
        {title}
        <span class="tally">{count}</span>
      </button>
    </div>
  {/if}
{/snippet}

{#if home.mayManageAccounts && connection.home?.pausedAfter}
  <div class="paused" data-testid="newcomers-paused">
    <Icon name="pause" size={20} />
    <span role="status">{t.newcomers.paused}</span>
    <button
      type="button"
      class="button quiet"
      data-testid="resume-newcomers"
      onclick={() => page.attempt(connection.client!.accounts.pauseNewcomers(false))}
    >
      {t.newcomers.resume}
    </button>
  </div>
{/if}
{@render queue("waiting-accounts", "invite", t.newcomers.waiting, home.waitingAccounts, () =>
  openServerSettings("people"),
)}
{@render queue("reports", "flag", t.queue.title, home.reports.open, openReports)}

<style>
  div {
    flex: none;
    padding: 0 10px;
  }
  button {
    font-weight: 600;
  }
  .paused {
    display: grid;
    grid-template-columns: auto 1fr auto;
    align-items: center;
    gap: 10px;
    margin: 0 10px 4px;
    padding-right: 0;
    border-radius: 12px;
    background: var(--paper);
    font-size: 0.875rem;
  }
  .paused button {
    padding: 0 12px;
  }
  .tally {
    margin-left: auto;
  }
</style>
