<script lang="ts">
  import { canCaptionOnDevice } from "@hubbub/client";
  import { usePage } from "../state/context";
  import type { RoomCaptions } from "../state/room/captions.svelte";
  import Icon from "../ui/Icon.svelte";
  import { languageChoices } from "./languages";
  import { captionWords } from "./words";

  /** Lets a speaker caption their own speech on their device. `peer` names who wants them in a call. */
  let { captions, peer }: { captions: RoomCaptions; peer: string | undefined } = $props();
  const { language, preferences } = usePage();
  const t = $derived(language.t.captions);
  const words = $derived(captionWords(language.locale).call);
  const able = canCaptionOnDevice();
  const running = $derived(captions.device === "on" || captions.device === "installing");
  const text = $derived.by(() => {
    if (!able) return peer ? words.cannot(peer) : "";
    if (captions.device !== "off") return t.own[captions.device];
    return peer ? words.wanted(peer) : captions.enabled ? t.own.off : t.own.wanted;
  });

  function speak(tag: string) {
    preferences.spokenLanguage = tag;
    captions.applyPreferences();
  }
</script>

<div data-testid="own-captions" data-state={captions.device}>
  <p role="status">{text}</p>
  {#if able}
    {#if !running}
      <select
        class="input"
        aria-label={t.own.language}
        data-testid="caption-language"
        bind:value={() => captions.deviceLanguage, speak}
      >
        {#each languageChoices(language.locale, captions.deviceLanguage) as { value, label } (value)}
          <option {value}>{label}</option>
        {/each}
      </select>
    {/if}
    <button type="button" class="button" data-testid="caption-self" onclick={() => captions.captionOnDevice(!running)}>
      {running ? t.own.stop : t.own.start}
    </button>
  {/if}
  {#if !running}
    <button
      type="button"
      class="icon-button"
      title={language.t.voice.notNow}
      aria-label={language.t.voice.notNow}
      data-testid="caption-self-later"
      onclick={() => captions.decline()}
    >
      <Icon name="close" size={18} />
    </button>
  {/if}
</div>

<style>
  div {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: flex-end;
    gap: 6px 8px;
    padding: 6px 8px 6px 14px;
    font-size: 0.875rem;
  }
  div:not(:first-child) {
    border-top: 1px solid var(--line);
  }
  p {
    flex: 4 1 200px;
    color: var(--ink-soft);
  }
  select,
  .button {
    min-height: 36px;
    padding-block: 4px;
    font-size: inherit;
  }
  select {
    flex: 1 1 120px;
    width: 120px;
    max-width: 220px;
    text-overflow: ellipsis;
  }
</style>
