<script lang="ts">
  import { FormRequest } from "../state/app/form-request.svelte";
  import { usePage } from "../state/context";
  import type { RoomCaptions } from "../state/room/captions.svelte";
  import { Edits, guardUnsaved } from "../state/unsaved.svelte";
  import FormError from "../ui/FormError.svelte";
  import SaveBar from "../ui/SaveBar.svelte";
  import { changedSettings } from "./changed-settings";
  import RoomCaptionFields from "./RoomCaptionFields.svelte";
  import { captionWords } from "./words";

  /** What a host sets for the captions of the joined room, which need not be persistent. */
  let { captions, encrypted }: { captions: RoomCaptions; encrypted: boolean } = $props();
  const { language, toasts } = usePage();
  const t = $derived(captionWords(language.locale).settings);
  const attempt = new FormRequest(() => language.t.account.problem);
  // svelte-ignore state_referenced_locally
  let saved = captions.settings;
  let settings = $state({ ...saved });
  const edits = new Edits(() => settings);
  guardUnsaved(edits);

  async function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    const sent = { ...settings };
    if (!(await edits.save(() => attempt.run(() => captions.configure(changedSettings(saved, sent)))))) return;
    saved = sent;
    toasts.show(t.saved);
  }
</script>

<form {onsubmit} novalidate>
  <h3>{t.room}</h3>
  <RoomCaptionFields bind:settings hasVocabulary={captions.hasEngine && !encrypted} />
  <FormError text={attempt.problem} />
  <SaveBar form={edits} testid="save-captions" />
</form>

<style>
  form {
    display: grid;
    gap: 16px;
    padding-top: 16px;
    border-top: 1px solid var(--line);
  }
  h3 {
    font-size: 1rem;
  }
</style>
