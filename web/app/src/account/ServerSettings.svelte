<script lang="ts">
  import type { Home } from "@hubbub/client";
  import { dataWords } from "../i18n/data-words";
  import { shortensRetention } from "../room-settings/retention";
  import { useConfirm } from "../state/use-confirm";
  import { fileSize } from "../text/files";
  import { useConnection, usePage } from "../state/context";
  import { toName } from "../text/display-name";
  import Choices from "../ui/Choices.svelte";
  import Field from "../ui/Field.svelte";
  import FormError from "../ui/FormError.svelte";
  import { Edits, guardUnsaved } from "../state/unsaved.svelte";
  import SaveBar from "../ui/SaveBar.svelte";
  import SelectField from "../ui/SelectField.svelte";
  import { FormRequest } from "../state/app/form-request.svelte";

  /** The owner's form for the server's settings. The first setup (not `again`) asks only for its name and sign-up policy. */
  let { onnamed, again = false }: { onnamed: () => void; again?: boolean } = $props();
  const { language } = usePage();
  const connection = useConnection();
  const t = $derived(language.t);
  const attempt = new FormRequest(() => t.account.problem);
  let name = $state(connection.home?.name ?? "");
  let registration = $state<Home["registration"]>(connection.home?.registration ?? "invite");
  const rules = $derived(t.moderation.rules);
  let roomCreation = $state(connection.home?.roomCreation ?? "members");
  let transcription = $state(connection.home?.transcription ?? "all");
  const confirm = useConfirm();
  const words = $derived(dataWords(language.locale).retention);
  /** The period that the form started with, or last saved. Undefined on a server of an earlier release. */
  let savedDays = $state(connection.home?.retentionDays);
  let retentionDays = $state(connection.home?.retentionDays ?? -1);
  const periods = $derived(
    [...new Set([-1, 1, 7, 30, 90, 180, 365, 730, 1825, savedDays ?? -1])]
      .sort((a, b) => a - b)
      .map((value) => ({ value, label: value < 0 ? words.never : words.period(value) })),
  );
  const edits = new Edits(() => [name, registration, roomCreation, transcription, retentionDays]);
  guardUnsaved(edits);
  const hasTranscription = $derived(connection.home?.transcription !== undefined);
  const choices = $derived(
    (["invite", "approve", "open", "closed"] as const).map((value) => ({ value, ...t.house.register[value] })),
  );

  async function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    const permissions = again && { roomCreation, ...(hasTranscription && { transcription }) };
    // Another owner may have changed the period since the form was opened: do not revert that.
    const days = savedDays !== undefined && retentionDays !== savedDays ? retentionDays : undefined;
    if (days !== undefined && !(await confirmRetention(days))) return;
    const settings = { name: toName(name), registration, ...permissions, ...(days && { retentionDays: days }) };
    if (!(await edits.save(() => attempt.run(() => connection.client!.accounts.changeServer(settings))))) return;
    savedDays = days ?? savedDays;
    onnamed();
  }

  /** Says how much a shorter period deletes. Without the count, nothing is saved. */
  async function confirmRetention(days: number): Promise<boolean> {
    if (!shortensRetention(connection.home?.retentionDays ?? -1, days)) return true;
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
    bind:value={name}
    placeholder={t.account.link.serverPlaceholder}
    maxlength={64}
    autocomplete="off"
  />
  <Choices legend={t.house.registration} testid="registration" bind:value={registration} {choices} />
  <p>{connection.home?.guests ? t.house.guestsComeIn : t.house.guestsAreInvited}</p>
  {#if again}
    <SelectField
      label={rules.roomCreation}
      hint={rules.roomCreationHint}
      testid="room-creation"
      choices={(["moderators", "members"] as const).map((value) => ({ value, label: rules.creators[value] }))}
      bind:value={roomCreation}
    />
    {#if hasTranscription}
      <SelectField
        label={rules.transcription}
        hint={rules.transcriptionHint}
        testid="transcription"
        choices={(["all", "members", "hosts", "off"] as const).map((value) => ({
          value,
          label: rules.transcribers[value],
        }))}
        bind:value={transcription}
      />
    {/if}
    {#if savedDays !== undefined}
      <SelectField
        label={words.label}
        hint={words.hint}
        testid="server-retention"
        choices={periods}
        bind:value={retentionDays}
      />
    {/if}
  {/if}
  <FormError text={attempt.problem} />
  {#if again}<SaveBar form={edits} testid="save-server" />
  {:else}
    <button class="button primary" type="submit" data-testid="save-server" disabled={attempt.busy}>
      {t.account.link.done}
    </button>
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
  .button {
    min-height: 50px;
  }
</style>
