<script lang="ts">
  import { usePage } from "../state/context";
  import Field from "../ui/Field.svelte";
  import SelectField from "../ui/SelectField.svelte";
  import { languageChoices } from "./languages";
  import { captionWords } from "./words";

  interface Props {
    settings: { language: string; vocabulary: string };
    /** Only the server's speech-to-text service uses the vocabulary. */
    hasVocabulary: boolean;
    disabled?: boolean;
  }
  /** A room's caption language and vocabulary. */
  let { settings = $bindable(), hasVocabulary, disabled = false }: Props = $props();
  const { language } = usePage();
  const t = $derived(captionWords(language.locale).settings);
</script>

<SelectField
  label={t.roomLanguage}
  hint={t.roomLanguageHint}
  testid="room-caption-language"
  choices={[{ value: "", label: t.serverDefault }, ...languageChoices(language.locale, settings.language)]}
  {disabled}
  bind:value={settings.language}
/>
{#if hasVocabulary}
  <Field
    label={t.vocabulary}
    hint={t.vocabularyHint}
    testid="room-vocabulary"
    maxlength={300}
    autocomplete="off"
    {disabled}
    bind:value={settings.vocabulary}
  />
{/if}
