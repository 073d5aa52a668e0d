<script lang="ts">
  import { ringWords } from "../i18n/ring-words";
  import { usePage, usePeople, useRoomPart } from "../state/context";

  /** Somebody in an encrypted group call cannot encrypt, and is left out until all the others agree to do without. */
  const { language } = usePage();
  const users = usePeople();
  const roomInfo = $derived.by(useRoomPart("roomInfo"));
  const roster = $derived.by(useRoomPart("roster"));
  const t = $derived(ringWords(language.locale).outsider);
  const { state, fallback, withoutKey } = $derived(roomInfo.encryption);
  const outsiders = $derived(withoutKey.flatMap((id) => roster.person(id) ?? []));
</script>

{#if state === "on" && fallback && outsiders.length > 0}
  <div data-testid="call-outsider" data-fallback={fallback}>
    <p role="alert">
      {language.t.encryption.sentences(
        t.cannot(language.list(outsiders.map((person) => users.label(person)))),
        t.next[fallback],
      )}
    </p>
    {#if fallback === "ask"}
      <button type="button" class="button" data-testid="allow-unencrypted" onclick={() => roomInfo.allowUnencrypted()}>
        {language.t.encryption.allow}
      </button>
    {/if}
  </div>
{/if}

<style>
  div {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: center;
    gap: 8px 16px;
    max-width: 640px;
    width: calc(100% - 24px);
    margin: 0 auto 8px;
    padding: 12px 16px;
    border-radius: 16px;
    background: var(--surface);
    box-shadow: 0 0 0 1px var(--line);
    text-align: center;
  }
</style>
