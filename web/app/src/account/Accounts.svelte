<script lang="ts">
  import type { Account } from "@hubbub/client";
  import { onMount, tick } from "svelte";
  import { useConfirm } from "../state/use-confirm";
  import { useConnection, useHome, usePage, usePeople } from "../state/context";
  import Avatar from "../ui/Avatar.svelte";
  import FormError from "../ui/FormError.svelte";
  import Row from "../ui/Row.svelte";
  import AccountRow from "./AccountRow.svelte";
  import { FormRequest } from "../state/app/form-request.svelte";

  interface Props {
    owner: boolean;
    /** Accounts pending approval. */
    waiting: readonly Account[];
    ondecided: (person: Account) => void;
  }
  let { owner, waiting, ondecided }: Props = $props();
  const { language } = usePage();
  const people = usePeople();
  const connection = useConnection();
  const confirm = useConfirm();
  const home = useHome();
  const t = $derived(language.t.house);
  const attempt = new FormRequest(() => language.t.account.problem);

  /** Must match the server's page size. */
  const pageSize = 100;
  const debounceMs = 250;
  let search = $state("");
  let found = $state.raw<readonly Account[]>();
  let searchField = $state<HTMLElement>();
  let more = $state(false);
  let online = $state.raw<ReadonlySet<string>>(new Set());
  const shown = $derived(found?.filter(({ state, bot }) => state !== "waiting" && !bot) ?? []);

  onMount(async () => {
    const users = await connection.client?.users().catch(() => []);
    online = new Set(users?.map(({ id }) => id));
  });

  $effect(() => {
    const text = search.trim();
    const timer = setTimeout(() => void load(text), found ? debounceMs : 0);
    return () => clearTimeout(timer);
  });

  async function load(text: string, after?: string) {
    try {
      const page = await connection.client!.accounts.list({
        ...(text && { search: text }),
        ...(after !== undefined && { after }),
      });
      if (text !== search.trim()) return; // stale response
      found = after === undefined ? page : [...(found ?? []), ...page];
      more = page.length === pageSize;
    } catch {
      attempt.problem = language.t.account.problem.unreachable;
    }
  }

  function changed(person: Account) {
    found = found?.map((known) => (known.id === person.id ? person : known));
  }

  async function removed(person: Account) {
    found = found?.filter(({ id }) => id !== person.id);
    await tick();
    searchField?.focus(); // the row that had the focus is gone
  }

  const decide = (person: Account, state: "active" | "disabled") =>
    attempt.run(async () => {
      changed(await connection.client!.accounts.changePerson(person.id, { state }));
      ondecided(person);
    });

  async function reject(person: Account) {
    const words = language.t.confirm.rejectAccount;
    if (!(await confirm({ ...words, title: words.title(people.label(person)) }))) return;
    await decide(person, "disabled");
  }
</script>

{#if waiting.length > 0}
  <section data-testid="waiting">
    <h3>{t.waiting(waiting.length)}</h3>
    <ul>
      {#each waiting as person (person.id)}
        <Row title={people.label(person)} line={person.login} data-testid="waiting-person" data-name={person.name}>
          {#snippet mark()}<Avatar {person} size="36px" />{/snippet}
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
<FormError text={attempt.problem} />
{#if found}
  <ul class="all">
    {#each shown as person (person.id)}
      <AccountRow
        {person}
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
  {#if more}<button type="button" class="button" onclick={() => load(search.trim(), found?.at(-1)?.login)}>
      {t.more}
    </button>{/if}
{/if}

<style>
  section {
    margin-bottom: 20px;
    padding: 14px 16px 6px;
    border-radius: var(--radius);
    background: var(--ember-wash);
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
