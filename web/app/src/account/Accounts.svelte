<script lang="ts">
  import type { Account } from "@hubbub/client";
  import { onMount, tick, untrack } from "svelte";
  import { useConfirm } from "../state/use-confirm";
  import { useConnection, useHome, usePage, usePeople } from "../state/context";
  import { useAuthority } from "../state/use-authority";
  import { cleanupWords } from "../i18n/cleanup-words";
  import BanDialog from "../moderation/BanDialog.svelte";
  import { inviteCode } from "../text/invite-code";
  import Avatar from "../ui/Avatar.svelte";
  import FormError from "../ui/FormError.svelte";
  import Row from "../ui/Row.svelte";
  import SelectField from "../ui/SelectField.svelte";
  import { MemberSelection } from "./member-selection.svelte";
  import AccountRow from "./AccountRow.svelte";
  import { FormRequest } from "../state/app/form-request.svelte";

  interface Props {
    owner: boolean;
    /** Accounts pending approval. */
    waiting: readonly Account[];
    /** The IDs of those among them who may be evading a ban. */
    suspected: readonly string[];
    ondecided: (person: Account) => void;
  }
  let { owner, waiting, suspected, ondecided }: Props = $props();
  const { language } = usePage();
  const people = usePeople();
  const connection = useConnection();
  const confirm = useConfirm();
  const home = useHome();
  const t = $derived(language.t.house);
  const words = $derived(cleanupWords(language.locale).members);
  const attempt = new FormRequest(() => language.t.account.problem);
  const headingId = $props.id();

  /** Must match the server's page size. */
  const pageSize = 100;
  const debounceMs = 250;
  let search = $state("");
  let found = $state.raw<readonly Account[]>();
  let searchField = $state<HTMLElement>();
  /** Whether the loaded list is sorted by invite. */
  let grouped = $state(false);
  let more = $state(false);
  let online = $state.raw<ReadonlySet<string>>(new Set());
  const shown = $derived(found?.filter(({ state, bot }) => state !== "waiting" && !bot) ?? []);

  const orders = ["login", "joined", "invite"] as const;
  let order = $state<(typeof orders)[number]>("login");
  const query = $derived({ order, ...(search.trim() && { search: search.trim() }) });
  const { mayManage } = useAuthority();
  const selection = new MemberSelection(mayManage);
  let banning = $state.raw<readonly Account[]>();

  onMount(async () => {
    const users = await connection.client?.users().catch(() => []);
    online = new Set(users?.map(({ id }) => id));
  });

  $effect(() => {
    const wanted = query;
    const timer = setTimeout(() => void load(wanted), untrack(() => found) ? debounceMs : 0);
    return () => clearTimeout(timer);
  });

  async function load(wanted: typeof query, after?: string) {
    try {
      const page = await connection.client!.accounts.list({
        ...wanted,
        ...(after !== undefined && { after }),
      });
      if (wanted !== query) return; // stale response
      found = after === undefined ? page : [...(found ?? []), ...page];
      more = page.length === pageSize;
      grouped = wanted.order === "invite";
    } catch {
      attempt.problem = language.t.account.problem.unreachable;
    }
  }

  /** Also selects the matches that are not loaded, or wait for approval. */
  const selectInvite = (invite: string) =>
    attempt.run(async () => {
      for (let after = "", full = true; full;) {
        const page = await connection.client!.accounts.list({ invite, after, search: search.trim() });
        selection.add(page);
        [after, full] = [page.at(-1)?.login ?? "", page.length === pageSize];
      }
    });

  async function banned() {
    for (const person of waiting) if (selection.has(person)) ondecided(person);
    selection.clear();
    await load(query);
    searchField?.focus(); // the button that opened the dialog is gone
  }

  function changed(person: Account) {
    // Only the list has these details.
    const merged = ({ invite, ban, state }: Account): Account => ({
      ...person,
      ...(invite && { invite }),
      ...(ban && state === person.state && { ban }),
    });
    found = found?.map((known) => (known.id === person.id ? merged(known) : known));
  }

  async function removed(person: Account) {
    found = found?.filter(({ id }) => id !== person.id);
    await tick();
    searchField?.focus(); // the row that had the focus is gone
  }

  const decide = (person: Account, state: "active" | "disabled") =>
    attempt.run(async () => {
      changed(await connection.client!.accounts.changePerson(person.id, { state }));
      selection.remove(person);
      ondecided(person);
    });

  async function reject(person: Account) {
    const question = language.t.confirm.rejectAccount;
    if (!(await confirm({ ...question, title: question.title(people.label(person)) }))) return;
    await decide(person, "disabled");
  }
</script>

{#if waiting.length > 0}
  <section data-testid="waiting">
    <div class="heading">
      <h3 id={headingId}>{t.waiting(waiting.length)}</h3>
      <button
        type="button"
        class="button quiet"
        data-testid="select-all-waiting"
        aria-describedby={headingId}
        onclick={() => selection.add(waiting)}
      >
        {words.selectAll}
      </button>
    </div>
    <ul>
      {#each waiting as person (person.id)}
        {@const line = person.invite ? `${person.login} · ${words.invite(inviteCode(person.invite.id))}` : person.login}
        {@const badge = suspected.includes(person.id) ? words.suspected : undefined}
        <Row title={people.label(person)} {line} {badge} data-testid="waiting-person" data-name={person.name}>
          {#snippet mark()}
            <span class="check">
              <input
                type="checkbox"
                data-testid="select-waiting"
                aria-label={words.select(people.label(person))}
                disabled={!mayManage(person)}
                checked={selection.has(person)}
                onclick={({ shiftKey }) => selection.toggle(person, waiting, shiftKey)}
              />
            </span>
            <Avatar {person} size="36px" />
          {/snippet}
          {#snippet tools()}
            <button
              type="button"
              class="button quiet"
              data-testid="refuse"
              disabled={attempt.busy}
              onclick={() => reject(person)}
            >
              {t.refuse}
            </button>
            <button
              type="button"
              class="button primary"
              data-testid="approve"
              disabled={attempt.busy}
              onclick={() => decide(person, "active")}
            >
              {t.approve}
            </button>
          {/snippet}
        </Row>
      {/each}
    </ul>
  </section>
{/if}
<div class="filters">
  <input
    class="input"
    type="search"
    data-testid="account-search"
    aria-label={t.search}
    placeholder={t.search}
    bind:this={searchField}
    bind:value={search}
    autocomplete="off"
    spellcheck="false"
  />
  <SelectField
    label={words.sort}
    testid="account-order"
    choices={orders.map((value) => ({ value, label: words.orders[value] }))}
    bind:value={order}
  />
</div>
<FormError text={attempt.problem} />
{#if found}
  <ul class="all">
    {#each shown as person, index (person.id)}
      {@const { invite } = person}
      {#if grouped && (index === 0 || invite?.id !== shown[index - 1]!.invite?.id)}
        <li class="invite" data-testid="invite-group">
          <div id="invite-of-{person.id}">
            <h3>{invite ? words.invite(inviteCode(invite.id)) : words.noInvite}</h3>
            {#if invite}<p>{words.created(language.when.ago(invite.createdAt, Date.now()), invite.creator)}</p>{/if}
          </div>
          {#if invite}
            <button
              type="button"
              class="button"
              data-testid="select-invite"
              aria-describedby="invite-of-{person.id}"
              onclick={() => selectInvite(invite.id)}
            >
              {words.selectAll}
            </button>
          {/if}
        </li>
      {/if}
      <AccountRow
        {person}
        selected={selection.has(person)}
        onselect={(range) => selection.toggle(person, shown, range)}
        {owner}
        self={person.id === home.account?.id}
        online={online.has(person.id)}
        onchanged={changed}
        onremoved={() => removed(person)}
      />
    {:else}
      <li class="nobody">{t.nobody}</li>
    {/each}
  </ul>
  {#if more}<button type="button" class="button" onclick={() => load(query, found?.at(-1)?.login)}>
      {t.more}
    </button>{/if}
{/if}
{#if selection.all.length > 0}
  <div class="selection">
    <strong role="status" data-testid="selected-count">{words.selected(selection.all.length)}</strong>
    <button type="button" class="button quiet" onclick={() => selection.clear()}>{words.clear}</button>
    <button type="button" class="button alarm" data-testid="ban-selected" onclick={() => (banning = selection.all)}>
      {language.t.person.ban}
    </button>
  </div>
{/if}
{#if banning}
  <BanDialog
    users={banning}
    room={undefined}
    preferred="server"
    onbanned={banned}
    onclose={() => (banning = undefined)}
  />
{/if}

<style>
  .filters {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    align-items: end;
    gap: 10px;
  }
  .invite,
  .selection {
    display: flex;
    align-items: center;
    gap: 8px;
    margin-top: 12px;
    padding: 10px 14px;
    border-radius: var(--radius);
    background: var(--paper);
  }
  .invite div,
  .selection strong {
    flex: 1;
    overflow-wrap: anywhere;
  }
  .invite p {
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
  .selection {
    position: sticky;
    bottom: 12px;
    border: 1px solid var(--line);
  }
  section {
    margin-bottom: 20px;
    padding: 14px 16px 6px;
    border-radius: var(--radius);
    background: var(--ember-wash);
  }
  .heading {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
  }
  h3 {
    font-size: 1.0625rem;
  }
  .all {
    margin-top: 8px;
  }
  .nobody {
    padding: 16px 0;
    color: var(--ink-soft);
  }
  @media (max-width: 520px) {
    section .button {
      padding: 0 12px;
    }
  }
</style>
