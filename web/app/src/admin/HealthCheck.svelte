<script lang="ts">
  import { useConnection, usePage } from "../state/context";
  import FormError from "../ui/FormError.svelte";
  import Icon from "../ui/Icon.svelte";
  import { findingText, healthText } from "./health-text";
  import { Poll } from "./poll.svelte";
  import WithCommands from "./WithCommands.svelte";

  /** Runs the checks of `hubbub doctor` and shows their results. */
  const { language } = usePage();
  const connection = useConnection();
  const t = $derived(healthText(language.locale));
  const latest = new Poll(() => connection.client?.admin?.checkData(), 2000);
  let starting = $state(false);
  let refused = $state(false);
  const busy = $derived(starting || latest.value?.running === true);
  const checks = $derived(latest.value?.checks ?? []);
  const worst = $derived((["error", "warning"] as const).find((s) => checks.some(({ state }) => state === s)) ?? "ok");
  const icons = { ok: "check", skipped: "minus", warning: "alert", error: "alert" } as const;

  async function start() {
    if (busy) return;
    starting = true;
    const started = await connection.client?.admin?.checkData({ start: true }).catch(() => undefined);
    [latest.value, refused, starting] = [started ?? latest.value, !started, false];
  }
</script>

<p class="soft">{t.about}</p>
<div class="run">
  <button type="button" class="button primary" data-testid="health-run" aria-disabled={busy} onclick={start}>
    {t.run}
  </button>
  <p role="status" data-testid="health-verdict" data-state={busy ? "running" : checks.length > 0 ? worst : "none"}>
    {#if busy}{t.running}{:else if checks.length > 0}<strong>{t.verdict[worst]}</strong>{/if}
  </p>
  {#if !busy && latest.value?.started}
    <p class="soft">{t.checked(language.when.ago(latest.value.started, Date.now()))}</p>
  {/if}
</div>
<FormError text={refused ? t.failed : latest.failed ? language.t.admin.outdated : ""} />

<dl>
  {#each checks as { name, state, findings } (name)}
    <div data-testid="health-check" data-name={name} data-state={state}>
      <dt>{t.check[name]}</dt>
      <dd class="state {state}"><Icon name={icons[state]} size={18} /> {t.state[state]}</dd>
      {#each findings as finding (finding.code)}
        {@const items = finding.items ?? []}
        <dd class="finding">
          <WithCommands text={findingText(t, finding)} />
          {#if items.length > 0}
            <details>
              <summary>{t.details}</summary>
              <ul lang="en">
                {#each items as item, i (i)}<li>{item}</li>{/each}
              </ul>
              {#if (finding.count ?? 0) > items.length}{t.more((finding.count ?? 0) - items.length)}{/if}
            </details>
          {/if}
        </dd>
      {/each}
    </div>
  {/each}
</dl>

<style>
  .soft,
  details {
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
  .run {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 8px 12px;
    margin: 14px 0 18px;
  }
  [aria-disabled="true"] {
    opacity: 0.6;
    cursor: default;
  }
  dl,
  dd {
    margin: 0;
  }
  dl > div {
    display: grid;
    grid-template-columns: 1fr auto;
    gap: 4px 16px;
    padding: 10px 0;
    border-top: 1px solid var(--line);
    overflow-wrap: anywhere;
  }
  dt {
    font-weight: 600;
  }
  .state {
    display: flex;
    align-items: center;
    gap: 6px;
    font-weight: 600;
    color: var(--ink-soft);
  }
  .ok {
    color: var(--moss);
  }
  .warning {
    color: var(--ember);
  }
  .error {
    color: var(--alarm);
  }
  .finding {
    grid-column: 1 / -1;
    font-size: 0.9375rem;
  }
  summary {
    width: fit-content;
    padding: 4px 0;
    cursor: pointer;
  }
  ul {
    margin: 0;
    padding-left: 18px;
    list-style: disc;
  }
</style>
