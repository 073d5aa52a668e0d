<script lang="ts">
  import { onMount } from "svelte";
  import { dataWords } from "../i18n/data-words";
  import { shortensRetention } from "../room-settings/retention";
  import { useConfirm } from "../state/use-confirm";
  import { fileSize } from "../text/files";
  import { useConnection, usePage } from "../state/context";
  import { toName } from "../text/display-name";
  import Choices from "../ui/Choices.svelte";
  import Field from "../ui/Field.svelte";
  import FormError from "../ui/FormError.svelte";
  import { guardUnsaved, SharedEdits } from "../state/unsaved.svelte";
  import SaveBar from "../ui/SaveBar.svelte";
  import SelectField from "../ui/SelectField.svelte";
  import SwitchField from "../ui/SwitchField.svelte";
  import { FormRequest } from "../state/app/form-request.svelte";

  /** The owner's form for the server's settings. The first setup (not `again`) omits retention. */
  let { onnamed, again = false }: { onnamed: () => void; again?: boolean } = $props();
  const { language } = usePage();
  const connection = useConnection();
  const t = $derived(language.t);
  const attempt = new FormRequest(() => t.account.problem);
  const rules = $derived(t.moderation.rules);
  const confirm = useConfirm();
  const words = $derived(dataWords(language.locale).retention);
  /** Undefined on a server of an earlier release. */
  const savedDays = $derived(connection.home?.retentionDays);
  const edits = new SharedEdits(() => ({
    name: connection.home?.name ?? "",
    registration: connection.home?.registration ?? "invite",
    roomCreation: connection.home?.roomCreation ?? "members",
    transcription: connection.home?.transcription ?? "all",
    retentionDays: savedDays ?? -1,
    limitNewcomers: connection.home?.limitNewcomers ?? false,
  }));
  guardUnsaved(edits);
  const { values } = edits;
  onMount(() => {
    // A server's defaults are open, for the programs that rely on them. A community that lasts starts stricter.
    const { home } = connection;
    if (again || !home?.lasting) return;
    if (home.roomCreation === "members" && !home.roomCreationFixed) values.roomCreation = "moderators";
    if (home.transcription === "all" && !home.transcriptionFixed) values.transcription = "members";
    values.limitNewcomers = true;
  });
  const periods = $derived(
    [...new Set([-1, 1, 7, 30, 90, 180, 365, 730, 1825, savedDays ?? -1, values.retentionDays])]
      .sort((a, b) => a - b)
      .map((value) => ({ value, label: value < 0 ? words.never : words.period(value) })),
  );
  const hasTranscription = $derived(connection.home?.transcription !== undefined);
  const choices = $derived(
    (["invite", "approve", "open", "closed"] as const).map((value) => ({ value, ...t.house.register[value] })),
  );

  async function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    const { changes } = edits;
    if (changes.retentionDays !== undefined && !(await confirmRetention(changes.retentionDays))) return;
    // The first setup stores the defaults that it shows.
    const settings = again ? changes : { ...changes, name: values.name, registration: values.registration };
    const named = { ...settings, ...(settings.name !== undefined && { name: toName(settings.name) }) };
    if (!(await edits.save(() => attempt.run(() => connection.client!.accounts.changeServer(named))))) return;
    onnamed();
  }

  /** Says how much a shorter period deletes. Without the count, nothing is saved. */
  async function confirmRetention(days: number): Promise<boolean> {
    if (!shortensRetention(savedDays ?? -1, days)) return true;
    let now = "";
    const counted = await attempt.run(async () => {
      const { messages, files, bytes } = await connection.client!.admin!.previewRetention(days);
      now = messages > 0 ? words.now(messages, files, fileSize(bytes, language.locale)) : words.nothingNow;
    });
    return counted && confirm({ title: words.title(words.period(days)), text: words.text(now), yes: words.yes });
  }
</script>

<form {onsubmit}>
  <Field
    label={again ? t.house.serverName : t.account.link.serverName}
    testid="server-name-field"
    bind:value={values.name}
    placeholder={t.account.link.serverPlaceholder}
    maxlength={64}
    autocomplete="off"
  />
  <Choices legend={t.house.registration} testid="registration" bind:value={values.registration} {choices} />
  <p>{connection.home?.guests ? t.house.guestsComeIn : t.house.guestsAreInvited}</p>
  <SelectField
    label={rules.roomCreation}
    hint={connection.home?.roomCreationFixed ? rules.fixed : rules.roomCreationHint}
    disabled={connection.home?.roomCreationFixed ?? false}
    testid="room-creation"
    choices={(["moderators", "members"] as const).map((value) => ({ value, label: rules.creators[value] }))}
    bind:value={values.roomCreation}
  />
  {#if hasTranscription}
    <SelectField
      label={rules.transcription}
      hint={connection.home?.transcriptionFixed ? rules.fixed : rules.transcriptionHint}
      disabled={connection.home?.transcriptionFixed ?? false}
      testid="transcription"
      choices={(["all", "members", "hosts", "off"] as const).map((value) => ({
        value,
        label: rules.transcribers[value],
      }))}
      bind:value={values.transcription}
    />
  {/if}
  <SwitchField
    label={t.moderation.newcomers.limit}
    hint={t.moderation.newcomers.limitHint}
    testid="limit-newcomers"
    bind:checked={values.limitNewcomers}
  />
  {#if again && savedDays !== undefined}
    <SelectField
      label={words.label}
      hint={words.hint}
      testid="server-retention"
      choices={periods}
      bind:value={values.retentionDays}
    />
  {/if}
  <FormError text={attempt.problem} />
  {#if again}<SaveBar form={edits} testid="save-server" />
  {:else}
    <div class="form-actions">
      <button class="button primary" type="submit" data-testid="save-server" disabled={attempt.busy}>
        {t.account.link.done}
      </button>
    </div>
  {/if}
</form>

<style>
  form {
    display: grid;
    gap: 16px;
  }
  p {
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
  /* The form is taller than most windows, and its defaults can be accepted as they are. */
  .form-actions {
    position: sticky;
    bottom: 0;
    margin-block: -12px -16px;
    padding-block: 12px max(16px, env(safe-area-inset-bottom));
    background: linear-gradient(transparent, var(--paper) 12px);
  }
  .button {
    min-height: 50px;
  }
</style>
