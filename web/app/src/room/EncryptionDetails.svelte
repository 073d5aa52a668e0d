<script lang="ts">
  import { ringWords } from "../i18n/ring-words";
  import { usePage, useRoomPart } from "../state/context";
  import { describeEncryptionProblem } from "../text/encryption-problem";

  /** The shield's panel: the state and its cause, the verification code, warnings and limits. */
  const { language } = usePage();
  const roomInfo = $derived.by(useRoomPart("roomInfo"));
  const roster = $derived.by(useRoomPart("roster"));
  const ownActions = $derived.by(useRoomPart("ownActions"));
  const t = $derived(language.t.encryption);
  const status = $derived(roomInfo.encryption);
  const isPair = $derived(roomInfo.inCall && !roomInfo.inGroupCall);
  const groups = $derived(status.code?.match(isPair ? /\d{3}/gu : /\d{5}/gu));
  const names = (ids: readonly string[] = []) => language.list(ids.flatMap((id) => roster.person(id)?.name ?? []));
  const warnings = $derived(
    (["unverified", "withoutKey", "older"] as const)
      .map((kind) => ({ kind, people: names(status[kind]) }))
      .filter(({ people }) => people !== ""),
  );
</script>

<div class="card">
  <h2>{t.state[status.state]}</h2>
  {#if status.state === "pending"}
    <p>{t.pending}</p>
  {:else if status.state === "off" && !roomInfo.inCall}
    <p>{t.roomOff}</p>
  {:else if status.state !== "on"}
    <p>{describeEncryptionProblem(t, status, roomInfo.peerName)}</p>
  {:else}
    <p>{isPair ? t.call : roomInfo.inCall ? ringWords(language.locale).encrypted : t.room}</p>
    {#each warnings as { kind, people } (kind)}
      <p class="warning" class:severe={kind !== "older"} data-testid="encryption-{kind}">{t[kind](people)}</p>
    {/each}
    {#if status.renamedTo !== undefined}
      {@const name = status.renamedTo}
      <p class="warning severe">{t.renamedTo(name)}</p>
      <button type="button" class="button" data-testid="encryption-keep-name" onclick={() => ownActions.rename(name)}>
        {t.keepName}
      </button>
    {/if}
    <h3>{t.code}</h3>
    {#if groups}
      <p class="code" class:long={!isPair} data-testid="encryption-code">
        {#each groups as group, i (i)}<span>{`${group} `}</span>{/each}
      </p>
      <p>{isPair ? t.codeHint : t.roomCodeHint}</p>
    {:else}
      <p>{t.codePending}</p>
    {/if}
    <h3>{t.limitsTitle}</h3>
    <ul>
      {#if !roomInfo.inCall}<li>{t.roomUnavailable}</li>{/if}
      {#each t.limits as limit (limit)}<li>{limit}</li>{/each}
      {#if !roomInfo.inCall}<li>{t.roomRemoved}</li>{/if}
    </ul>
  {/if}
</div>

<style>
  .card {
    display: grid;
    gap: 8px;
    padding: 2px 6px 4px;
    font-size: 0.9375rem;
    line-height: 1.4;
    white-space: normal;
    overflow-wrap: anywhere;
  }
  h2 {
    font-size: 1.0625rem;
  }
  h3 {
    margin-top: 4px;
    font-size: 0.9375rem;
  }
  .warning {
    padding-inline-start: 10px;
    border-inline-start: 3px solid var(--ember);
  }
  .severe {
    border-color: var(--alarm);
    color: var(--alarm);
  }
  .button {
    justify-self: start;
  }
  .code {
    font-size: 1.75rem;
    font-weight: 700;
    font-variant-numeric: tabular-nums;
    letter-spacing: 0.06em;
  }
  .long {
    display: grid;
    grid-template-columns: repeat(3, max-content);
    gap: 0 14px;
    font-size: 1.25rem;
  }
  ul {
    margin: 0;
    padding-inline-start: 1.2em;
    list-style: disc;
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
</style>
