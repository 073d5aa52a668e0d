<script lang="ts">
  import { canEncrypt } from "@hubbub/client";
  import BlockedUsers from "../dialogs/BlockedUsers.svelte";
  import { retentionNotice } from "../i18n/data-words";
  import { useConnection, usePage } from "../state/context";

  const { language, preferences } = usePage();
  const connection = useConnection();
  const { blockFilter } = connection;
  const retention = $derived(retentionNotice(connection.home?.retentionDays, language.locale));
  const t = $derived(language.t.encryption);
</script>

<label class="check">
  <input
    type="checkbox"
    data-testid="settings-refuse-unencrypted"
    aria-describedby="settings-refuse-hint"
    bind:checked={preferences.refuseUnencrypted.value}
  />
  {t.refuse}
</label>
<p id="settings-refuse-hint">{canEncrypt() ? t.refuseHint : t.sentences(t.cause.browser(""), t.refuseHint)}</p>

{#if retention}
  <h3>{language.t.house.room.keep}</h3>
  <p data-testid="retention-notice">{retention}</p>
{/if}

<h3>{language.t.safety.blocked}</h3>
{#if blockFilter.users.length > 0}<BlockedUsers />{:else}<p>{language.t.pages.noBlocks}</p>{/if}

<style>
  p {
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
  h3 {
    margin: 24px 0 10px;
    padding-top: 20px;
    border-top: 1px solid var(--line);
    font-size: 1.0625rem;
  }
</style>
