<script lang="ts">
  import { useConnection, usePage } from "../state/context";
  import { copy } from "../ui/copy";

  /** Creates and revokes the remote-control token. */
  const page = usePage();
  const connection = useConnection();
  const t = $derived(page.language.t.input);
  const id = $props.id();
  const exists = $derived(connection.userState?.remoteToken === true);
  let token = $state("");

  const create = () => page.attempt(connection.client!.ownState.makeRemoteToken().then((made) => (token = made)));
  const revoke = () => page.attempt(connection.client!.ownState.revokeRemoteToken().then(() => (token = "")));

  async function copyToken() {
    const { house, room } = page.language.t;
    page.toasts.show((await copy(token)) ? house.copied : room.failed);
  }
</script>

{#if connection.userState}
  <details data-testid="remote-control">
    <summary>{t.remote}</summary>
    <div class="field">
      <p>{t.remoteHint}</p>
      {#if token}
        <p {id} role="status"><strong>{t.tokenShown}</strong></p>
        <input
          class="input"
          readonly
          value={token}
          aria-labelledby={id}
          data-testid="remote-token"
          onfocus={(event) => event.currentTarget.select()}
        />
        <p>{t.tokenUse}</p>
        <code>curl -X POST -H "Authorization: Bearer TOKEN" {location.origin}/v1/remote/press?hold=30000</code>
      {/if}
      <div class="actions">
        {#if token}<button type="button" class="button primary" onclick={copyToken}>
            {page.language.t.house.copy}
          </button>{/if}
        <button type="button" class="button" data-testid="make-remote-token" onclick={create}>
          {exists ? t.replaceToken : t.createToken}
        </button>
        {#if exists}<button type="button" class="button quiet" data-testid="revoke-remote-token" onclick={revoke}>
            {t.revokeToken}
          </button>{/if}
      </div>
    </div>
  </details>
{/if}

<style>
  summary {
    min-height: 36px;
    font-weight: 500;
    cursor: pointer;
  }
  p {
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
  code {
    padding: 8px 12px;
    border-radius: var(--radius);
    background: var(--paper-deep);
    font-size: 0.8125rem;
    overflow-wrap: anywhere;
  }
  .actions {
    display: flex;
    flex-wrap: wrap;
    gap: 8px;
  }
</style>
