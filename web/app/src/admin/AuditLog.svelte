<script lang="ts">
  import type { AuditEntry, AuditQuery, User } from "@hubbub/client";
  import { untrack } from "svelte";
  import { dataWords } from "../i18n/data-words";
  import { dayRange } from "./day-range";
  import { errorMessage } from "../state/app/form-request.svelte";
  import { useConnection, usePage, usePeople } from "../state/context";
  import FormError from "../ui/FormError.svelte";
  import Icon from "../ui/Icon.svelte";
  import { describeEntry, type Part } from "./audit-text";
  import PersonName from "../ui/PersonName.svelte";

  /** The server's audit log, filtered by kind of action, user and days. */
  const { language, titles } = usePage();
  const people = usePeople();
  const connection = useConnection();
  const t = $derived(language.t.admin.audit);
  const id = $props.id();

  /** Must match the server's page size. */
  const pageSize = 100;
  let group = $state("");
  let user = $state.raw<User>();
  let first = $state("");
  let last = $state("");
  let groupField = $state<HTMLElement>();
  let entries = $state.raw<readonly AuditEntry[]>();
  let retention = $state(0);
  let more = $state(false);
  let problem = $state("");
  /** Counts requests, so that only the latest response is shown. */
  let requests = 0;

  const words = $derived(dataWords(language.locale).audit);
  const range = $derived(dayRange(first, last));
  const backwards = $derived((range.until ?? Infinity) <= (range.since ?? 0));
  const query = $derived<AuditQuery>({ ...(group && { action: group }), ...(user && { user: user.id }), ...range });
  $effect(() => {
    const filter = query;
    untrack(() => void read(filter, []));
  });

  async function read(filter: AuditQuery, shown: readonly AuditEntry[]) {
    const request = ++requests;
    if (backwards) return;
    const before = shown.at(-1)?.id;
    try {
      const page = await connection.client?.admin?.auditLog({ ...filter, ...(before && { before }) });
      if (request !== requests || !page) return;
      [entries, retention, more, problem] = [
        [...shown, ...page.entries],
        page.retention,
        page.entries.length === pageSize,
        "",
      ];
    } catch (error) {
      if (request === requests) problem = errorMessage(error, language.t.account.problem);
    }
  }

  /** The button that was pressed may disappear. */
  function filterBy(who: User | undefined) {
    user = who;
    groupField?.focus();
  }

  const context = $derived({
    t: language.t,
    locale: language.locale,
    label: (user: User) => people.label(user),
    title: (name: string) => titles.of(name),
    nameOf: (user: string) => people.of(user)?.name ?? (people.isLoading(user) ? "…" : ""),
    time: (at: number) => language.when.exact(at),
  });
</script>

{#snippet text(parts: readonly Part[])}
  {#each parts as { text, user: id }, index (index)}
    {#if id === undefined}{text}{:else}<button
        type="button"
        title={t.filterBy(text)}
        onclick={() => filterBy({ id, name: text })}
      >
        {text}
      </button>{/if}
  {/each}
{/snippet}

<div class="filters">
  <div class="field">
    <label for={id}>{t.filter}</label>
    <select {id} class="input" data-testid="audit-filter" bind:this={groupField} bind:value={group}>
      <option value="">{t.all}</option>
      {#each Object.entries(t.group) as [value, label] (value)}<option {value}>{label}</option>{/each}
    </select>
  </div>
  <div class="field day">
    <label for="{id}-since">{words.since}</label>
    <input id="{id}-since" class="input" type="date" max="9999-12-31" data-testid="audit-since" bind:value={first} />
  </div>
  <div class="field day">
    <label for="{id}-until">{words.until}</label>
    <input id="{id}-until" class="input" type="date" max="9999-12-31" data-testid="audit-until" bind:value={last} />
  </div>
  {#if user}
    <button
      type="button"
      class="button"
      data-testid="audit-all-users"
      aria-label={t.clear(people.label(user))}
      onclick={() => filterBy(undefined)}
    >
      <span class="cut"><PersonName person={user} /></span><Icon name="close" size={16} />
    </button>
  {/if}
</div>
<FormError text={backwards ? words.backwards : problem} />
{#if entries && !backwards}
  {#if entries.length > 0}
    <div class="exports">
      {#each ["csv", "jsonl"] as const as format (format)}
        <a
          class="button"
          href={connection.client?.admin?.auditLogPath(format, query)}
          download
          data-testid="audit-export-{format}"
        >
          <Icon name="download" size={18} />
          {words[format]}
        </a>
      {/each}
    </div>
  {/if}
  <ol>
    {#each entries as entry (entry.id)}
      {@const { sentence, notes } = describeEntry(entry, context)}
      <li data-testid="audit-entry" data-action={entry.action}>
        <div class:bad={entry.action === "sign_in.failed"}>{@render text(sentence)}</div>
        <time datetime={new Date(entry.time).toISOString()} title={language.when.exact(entry.time)}>
          {language.when.ago(entry.time, Date.now())}
        </time>
        <p>
          {#each notes as note, index (index)}<span>{@render text(note)}</span>{/each}
          {#if entry.address}<span>{t.address} {entry.address}</span>{/if}
        </p>
      </li>
    {:else}
      <li>{t.none}</li>
    {/each}
  </ol>
  {#if more}<button type="button" class="button" onclick={() => read(query, entries ?? [])}>{t.older}</button>{/if}
  <p>{retention > 0 ? t.retention(Math.ceil(retention / 86_400_000)) : t.off}</p>
{/if}

<style>
  .filters {
    display: flex;
    flex-wrap: wrap;
    align-items: end;
    gap: 10px;
    margin-bottom: 10px;
  }
  .filters .field {
    flex: 2 1 240px;
  }
  .filters .day {
    flex: 1 1 150px;
    min-width: 0;
  }
  .exports {
    display: flex;
    flex-wrap: wrap;
    gap: 8px;
    margin-bottom: 6px;
  }
  a {
    color: inherit;
  }
  .filters .button {
    max-width: 45%;
    min-height: 48px;
  }
  li {
    display: grid;
    grid-template-columns: 1fr auto;
    column-gap: 16px;
    padding: 10px 0;
    border-bottom: 1px solid var(--line);
    overflow-wrap: anywhere;
  }
  ol {
    margin-bottom: 12px;
  }
  .bad {
    color: var(--alarm);
  }
  time,
  p {
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
  p {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    grid-column: 1 / -1;
    column-gap: 14px;
  }
  li button {
    min-width: 24px;
    min-height: 24px;
    font-weight: 700;
    text-align: start;
  }
  li button:hover {
    text-decoration: underline;
  }
</style>
