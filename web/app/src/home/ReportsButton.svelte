<script lang="ts">
  import { openReports } from "../state/app/global-dialogs.svelte";
  import { useHome, usePage } from "../state/context";
  import Icon from "../ui/Icon.svelte";

  /** Opens the queue of reports. It appears while there are open ones that the user may review. */
  const { language } = usePage();
  const { reports } = useHome();
  const t = $derived(language.t.moderation.queue);
</script>

{#if reports.open > 0}
  <div>
    <button type="button" class="line-button" data-testid="reports" aria-haspopup="dialog" onclick={openReports}>
      <Icon name="flag" size={20} />
      {t.title}
      <span class="tally">{reports.open}</span>
    </button>
  </div>
{/if}

<style>
  div {
    flex: none;
    padding: 0 10px;
  }
  button {
    font-weight: 600;
  }
  .tally {
    margin-left: auto;
  }
</style>
