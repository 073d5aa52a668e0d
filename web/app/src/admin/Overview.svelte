<script lang="ts">
  import { useConnection, usePage } from "../state/context";
  import { fileSize } from "../text/files";
  import FormError from "../ui/FormError.svelte";
  import Chart from "./Chart.svelte";
  import { describeFallback } from "./fallback";
  import { bitrate, percent } from "./format";
  import { healthText } from "./health-text";
  import { Poll } from "./poll.svelte";
  import { combine } from "./series";
  import WithCommands from "./WithCommands.svelte";

  /** The server's load, nodes, storage, backup and webhooks. */
  const { language } = usePage();
  const connection = useConnection();
  const t = $derived(language.t.admin.overview);
  const health = $derived(healthText(language.locale));
  const status = new Poll(() => connection.client?.admin?.status(), 10_000);
  const size = (bytes = 0) => fileSize(bytes, language.formats);
  const share = (value: number) => percent(value, language.formats);
  const ago = (time: number) => language.when.ago(time, Date.now());
  const at = (time: number) => language.when.end(time, Date.now());
  /** The thresholds of deploy/alerts.yml. */
  const lowDisk = 2 * 2 ** 30;
  const nearQuota = 0.9;
</script>

{#snippet row(label: string, value: string, bad = false, notes: (string | 0 | undefined)[] = [])}
  <div data-bad={bad}>
    <dt>{label}</dt>
    <dd class:bad>{value}</dd>
    {#each notes as note, i (i)}{#if note}<dd class="note"><WithCommands text={note} /></dd>{/if}{/each}
  </div>
{/snippet}

<FormError text={status.failed ? language.t.admin.outdated : ""} />
{#if status.value}
  {@const { nodes, storage, backup, webhooks, restoreExpires } = status.value}
  {@const buffered = nodes.reduce((sum, node) => sum + (node.buffered ?? 0), 0)}
  {@const unreachable = [...new Set(nodes.flatMap((node) => node.unreachable ?? []))]}
  {@const split = new Set(nodes.flatMap((node) => node.dataId ?? [])).size > 1}
  {@const skew = Math.max(...nodes.map((node) => Math.abs(node.clockSkew ?? 0)))}
  <div class="alarms" data-testid="admin-alarms">
    <FormError text={storage.diskFull ? health.overview.diskFull : ""} />
    <FormError text={buffered > 0 ? health.overview.buffered(buffered) : ""} />
    <FormError text={unreachable.includes("redis") ? health.overview.redisDown : ""} />
    <FormError text={unreachable.includes("s3") ? health.overview.s3Down : ""} />
    <FormError text={split ? health.overview.split : ""} />
    <FormError text={skew > 0 ? health.overview.clocksDiffer : ""} />
  </div>
  {@const fallback = describeFallback(nodes, health.overview)}
  {#if fallback}<p data-testid="admin-fallback">{fallback}</p>{/if}
  <h3>{t.lastHour}</h3>
  {#if nodes.some(({ history }) => history.length > 1)}
    <div class="charts">
      <Chart
        label={t.participants}
        points={combine(nodes, "participants", "sum")}
        format={(n) => n.toLocaleString(language.formats)}
        scale={5}
      />
      <Chart label={t.loss} points={combine(nodes, "loss", "max")} format={share} scale={0.05} />
      <Chart label={t.cpu} points={combine(nodes, "cpu", "max")} format={share} scale={0.25} />
      <Chart
        label={t.bitrate}
        points={combine(nodes, "bitrate", "sum")}
        format={(bits) => bitrate(bits, language.formats)}
        scale={100_000}
      />
    </div>
    {#if nodes.length > 1}<p>{t.worstNode}</p>{/if}
  {:else}
    <p>{t.noHistory}</p>
  {/if}

  <h3>{t.nodes}</h3>
  <dl data-testid="admin-nodes">
    {#each nodes as node (node.name)}
      {@const facts = [
        t.version(node.version),
        language.t.admin.rooms.participants(node.participants),
        ...(node.started ? [t.started(ago(node.started))] : []),
        ...(split && node.dataId ? [health.overview.dataId(node.dataId)] : []),
        ...(node.clockSkew ? [health.overview.clockSkew(Math.round(node.clockSkew / 1000))] : []),
      ]}
      {@render row(node.name, t.node[node.state], node.state === "unknown", [facts.join(" · ")])}
    {/each}
  </dl>

  <h3>{t.storage}</h3>
  <dl data-testid="admin-storage">
    {@render row(
      t.database[storage.database],
      storage.available ? size(storage.databaseSize) : t.unavailable,
      !storage.available,
    )}
    {#if storage.filesLimit}{@render row(
        t.files,
        t.used(size(storage.filesSize), size(storage.filesLimit)),
        (storage.filesSize ?? 0) > nearQuota * storage.filesLimit,
      )}{/if}
    {#if storage.diskSize}{@render row(
        t.disk,
        t.free(size(storage.diskFree), size(storage.diskSize)),
        (storage.diskFree ?? 0) < lowDisk,
      )}{/if}
    {#if backup}
      {@render row(
        t.backup,
        backup.last ? ago(backup.last) : t.noBackup,
        Boolean(backup.error || backup.missing || backup.damaged),
        [
          backup.error && t.backupFailed(backup.error),
          backup.missing && health.overview.missing(backup.missing),
          backup.damaged && health.overview.damaged(backup.damaged),
          backup.next && health.overview.next(at(backup.next)),
        ],
      )}
    {:else if storage.database !== "memory"}
      {@render row(t.backup, t.backupsOff, false, [t.backupsHint])}
    {/if}
    {#if restoreExpires}
      {@render row(health.overview.restore, health.overview.expires(at(restoreExpires)), true, [
        health.finding.restore_pending(),
      ])}
    {/if}
  </dl>

  {#if webhooks.length > 0}
    <h3>{t.webhooks}</h3>
    <dl data-testid="admin-webhooks">
      {#each webhooks as { name, state, waiting, error } (name)}
        {@render row(name, `${t.webhook[state]} · ${t.waiting(waiting)}`, state === "failing" || state === "gone", [
          error,
        ])}
      {/each}
    </dl>
  {/if}
{/if}

<style>
  h3 {
    margin-bottom: 8px;
    font-size: 1.125rem;
  }
  :is(dl, p, .charts) + h3 {
    margin-top: 22px;
  }
  .alarms :global(p) {
    margin-bottom: 12px;
  }
  .charts {
    display: grid;
    grid-template-columns: repeat(2, minmax(0, 1fr));
    gap: 10px;
  }
  dl,
  dd {
    margin: 0;
  }
  dl > div {
    display: grid;
    grid-template-columns: 1fr auto;
    column-gap: 16px;
    padding: 8px 0;
    border-top: 1px solid var(--line);
    overflow-wrap: anywhere;
  }
  dt {
    font-weight: 600;
  }
  .bad {
    color: var(--alarm);
    font-weight: 700;
  }
  .note,
  p {
    grid-column: 1 / -1;
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
  .charts + p {
    margin-top: 8px;
  }
</style>
