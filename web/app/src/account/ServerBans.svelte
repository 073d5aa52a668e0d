<script lang="ts">
  import type { Account, ServerBan } from "@hubbub/client";
  import { onMount } from "svelte";
  import { describeBan } from "../moderation/describe-ban";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { useConnection, useHome, usePage, usePeople } from "../state/context";
  import FormError from "../ui/FormError.svelte";
  import Row from "../ui/Row.svelte";
  import AccountRow from "./AccountRow.svelte";

  /** The users who are banned from the server. Banning an account disables it. */
  const { language } = usePage();
  const connection = useConnection();
  const home = useHome();
  const people = usePeople();
  const t = $derived(language.t.house);
  const attempt = new FormRequest(() => language.t.account.problem);

  /** Must match the server's page size. */
  const pageSize = 100;
  let bans = $state.raw<readonly ServerBan[]>([]);
  let more = $state(false);

  async function load() {
    const page = await connection.client!.moderator.serverBans(bans.at(-1)?.user);
    [bans, more] = [[...bans, ...page], page.length === pageSize];
  }

  let accounts = $state.raw<readonly Account[]>([]);
  let moreAccounts = $state(false);
  async function loadAccounts() {
    const after = accounts.at(-1)?.login;
    const page = await connection.client!.accounts.list({ state: "disabled", ...(after !== undefined && { after }) });
    [accounts, moreAccounts] = [[...accounts, ...page], page.length === pageSize];
  }
  const changed = ({ id, state }: Account) =>
    state !== "disabled" && (accounts = accounts.filter((one) => one.id !== id));

  onMount(() => void attempt.run(() => Promise.all([load(), loadAccounts()])));

  async function unban(user: string) {
    if (await attempt.run(() => connection.client!.moderator.unbanFromServer(user)))
      bans = bans.filter((ban) => ban.user !== user);
  }
</script>

{#if accounts.length > 0}
  <h3>{language.t.pages.disabledAccounts}</h3>
  <ul>
    {#each accounts as person (person.id)}
      <AccountRow
        {person}
        owner={home.account?.role === "owner"}
        self={false}
        online={false}
        onchanged={changed}
        onremoved={() => (accounts = accounts.filter(({ id }) => id !== person.id))}
      />
    {/each}
  </ul>
  {#if moreAccounts}<button type="button" class="button" onclick={() => attempt.run(loadAccounts)}>
      {t.more}
    </button>{/if}
{:else if bans.length === 0 && !attempt.busy && !attempt.problem}<p>{language.t.pages.noBans}</p>{/if}
{#if bans.length > 0}
  <h3>{language.t.moderation.ban.serverBans}</h3>
  <ul>
    {#each bans as ban (ban.user)}
      {@const { user, locked } = ban}
      {@const name = ban.name ?? people.of(user)?.name ?? user}
      <Row
        title={{ id: user, name }}
        {locked}
        note={describeBan(ban, language, (by) => people.label(by))}
        data-testid="server-ban"
        data-name={name}
      >
        {#snippet tools()}
          <button
            type="button"
            class="button"
            data-testid="end-server-ban"
            disabled={attempt.busy}
            onclick={() => unban(user)}
          >
            {t.room.endBan}
          </button>
        {/snippet}
      </Row>
    {/each}
  </ul>
{/if}
{#if more}<button type="button" class="button" onclick={() => attempt.run(load)}>{t.more}</button>{/if}
<FormError text={attempt.problem} />

<style>
  h3 {
    font-size: 1rem;
  }
  ul {
    margin-bottom: 22px;
  }
  p {
    color: var(--ink-soft);
  }
</style>
