<script lang="ts">
  import { canCaptionOnDevice } from "@hubbub/client";
  import { useOptionalRoomPart, usePage } from "../state/context";
  import { deviceLanguage } from "../state/room/captions.svelte";
  import SelectField from "../ui/SelectField.svelte";
  import { languageChoices } from "./languages";
  import RoomCaptionForm from "./RoomCaptionForm.svelte";
  import { captionWords } from "./words";

  /** The Captions section of the settings: the user's own speech, and for a host the joined room. */
  const page = usePage();
  const { language, preferences } = page;
  const captions = $derived.by(useOptionalRoomPart("captions"));
  const roomInfo = $derived.by(useOptionalRoomPart("roomInfo"));
  const permissions = $derived.by(useOptionalRoomPart("permissions"));
  const t = $derived(captionWords(language.locale).settings);
  const id = $props.id();

  function speak(tag: string) {
    preferences.spokenLanguage = tag;
    captions?.applyPreferences();
  }
  function allowDevice(allowed: boolean) {
    preferences.captionLanguage = allowed ? deviceLanguage(page, captions?.settings.language) : "";
    captions?.applyPreferences();
  }
</script>

<div class="fields">
  <SelectField
    label={t.spoken}
    hint={t.spokenHint}
    testid="spoken-language"
    choices={[{ value: "", label: t.sameAsRoom }, ...languageChoices(language.locale, preferences.spokenLanguage)]}
    bind:value={() => preferences.spokenLanguage, speak}
  />
  {#if canCaptionOnDevice()}
    <div>
      <label class="check">
        <input
          type="checkbox"
          data-testid="settings-caption-self"
          aria-describedby={id}
          bind:checked={() => preferences.captionLanguage !== "", allowDevice}
        />
        {t.device}
      </label>
      <p {id}>{t.deviceHint}</p>
      <p class="problem" role="status">
        {captions?.device === "unavailable" ? language.t.captions.own.unavailable : ""}
      </p>
    </div>
  {:else}
    <p>{t.noDevice}</p>
  {/if}
  {#if captions && roomInfo && permissions?.mayModerate}
    {#key captions}<RoomCaptionForm {captions} encrypted={roomInfo.key !== undefined} />{/key}
  {/if}
</div>

<style>
  .fields {
    display: grid;
    gap: 18px;
  }
  p {
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
  .problem {
    font-weight: 600;
    color: var(--alarm);
  }
</style>
