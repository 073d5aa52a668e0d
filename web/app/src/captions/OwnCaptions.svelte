<script lang="ts">
  import { usePage } from "../state/context";
  import type { RoomCaptions } from "../state/room/captions.svelte";
  import Icon from "../ui/Icon.svelte";

  /** Lets a speaker caption their own speech on their device. */
  let { captions }: { captions: RoomCaptions } = $props();
  const { language, preferences } = usePage();
  const t = $derived(language.t.captions);
  /** Browsers cannot list their languages, and report an unknown one when it is chosen. */
  const languages = [
    "en-US",
    "zh-CN",
    "zh-TW",
    "de-DE",
    "es-ES",
    "fr-FR",
    "hi-IN",
    "id-ID",
    "it-IT",
    "ja-JP",
    "ko-KR",
    "pl-PL",
    "pt-BR",
    "ru-RU",
    "th-TH",
    "tr-TR",
    "vi-VN",
  ];
  const names = $derived(new Intl.DisplayNames([language.locale], { type: "language", languageDisplay: "standard" }));
  let chosen = $state(
    preferences.captionLanguage || (languages.find((tag) => tag.startsWith(language.locale)) ?? "en-US"),
  );
  const running = $derived(captions.device === "on" || captions.device === "installing");
</script>

<div data-testid="own-captions" data-state={captions.device}>
  <p role="status">{captions.device === "off" && !captions.enabled ? t.own.wanted : t.own[captions.device]}</p>
  {#if !running}
    <select class="input" aria-label={t.own.language} data-testid="caption-language" bind:value={chosen}>
      {#each languages as tag (tag)}<option value={tag}>{names.of(tag)}</option>{/each}
    </select>
  {/if}
  <button
    type="button"
    class="button"
    data-testid="caption-self"
    onclick={() => captions.captionOnDevice(running ? null : chosen)}
  >
    {running ? t.own.stop : t.own.start}
  </button>
  {#if !running && !captions.enabled}
    <button
      type="button"
      class="icon-button"
      title={language.t.voice.notNow}
      aria-label={language.t.voice.notNow}
      onclick={() => (captions.declined = true)}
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
