<script lang="ts">
  import type { Home } from "@hubbub/client";
  import { useConnection, usePage } from "../state/context";
  import { toName } from "../text/display-name";
  import Choices from "../ui/Choices.svelte";
  import Field from "../ui/Field.svelte";
  import FormError from "../ui/FormError.svelte";
  import { FormRequest } from "../state/app/form-request.svelte";

  /** The owner's form for the server name and registration policy. */
  let { onnamed, again = false }: { onnamed: () => void; again?: boolean } = $props();
  const { language } = usePage();
  const connection = useConnection();
  const t = $derived(language.t);
  const attempt = new FormRequest(() => t.account.problem);
  let name = $state(connection.home?.name ?? "");
  let registration = $state<Home["registration"]>(connection.home?.registration ?? "invite");
  const choices = $derived(
    (["invite", "approve", "open", "closed"] as const).map((value) => ({ value, ...t.house.register[value] })),
  );

  async function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    if (await attempt.run(() => connection.client!.accounts.changeServer({ name: toName(name), registration })))
      onnamed();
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
  <FormError text={attempt.problem} />
  <button class="button primary" type="submit" data-testid="save-server" disabled={attempt.busy}>
    {again ? t.account.save : t.account.link.done}
  </button>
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
