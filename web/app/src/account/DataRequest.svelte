<script lang="ts">
  import type { Account } from "@hubbub/client";
  import { onMount } from "svelte";
  import Confirm from "../dialogs/Confirm.svelte";
  import { dataWords } from "../i18n/data-words";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { useConnection, usePage, usePeople } from "../state/context";
  import Field from "../ui/Field.svelte";
  import FormError from "../ui/FormError.svelte";
  import OidcButton from "./OidcButton.svelte";

  interface Props {
    person: Account;
    kind: "export" | "remove";
    onremoved: () => void;
    onclose: () => void;
  }
  /** Confirms an owner's export or deletion of another account with the owner's own password. */
  let { person, kind, onremoved, onclose }: Props = $props();
  const { language, toasts } = usePage();
  const connection = useConnection();
  const people = usePeople();
  const t = $derived(dataWords(language.locale));
  const attempt = new FormRequest(() => language.t.account.problem);
  const provider = $derived(connection.home?.provider);
  /** Names can be alike, and this must hit the right account. */
  const name = $derived.by(() => {
    const label = people.label(person);
    return label.includes(person.login) ? label : `${label} (${person.login})`;
  });
  let password = $state("");
  let passwordless = $state(false);

  onMount(async () => {
    const own = await connection.client?.accounts.own().catch(() => undefined);
    passwordless = own?.passwordless ?? false;
  });

  async function request() {
    const admin = connection.client!.admin!;
    if (kind === "remove") return admin.removeAccount(person.id, password);
    // The browser streams it to disk: it can be gigabytes.
    const link = document.createElement("a");
    link.href = await admin.exportAccount(person.id, password);
    link.download = "";
    link.click();
  }

  async function onyes() {
    const done = kind === "remove" ? t.remove.done(name) : t.export.done;
    const succeeded = await attempt.run(request, {
      forbidden: passwordless ? language.t.provider.stale : language.t.account.problem.wrongCurrent,
      conflict: language.t.account.problem.lastOwner,
      not_found: t.gone,
    });
    if (!succeeded) return;
    toasts.show(done);
    if (kind === "remove") onremoved();
    onclose();
  }
</script>

<Confirm
  title={t[kind].title(name)}
  text={t[kind].text}
  yes={t[kind].yes}
  testid="data-request-confirm"
  disabled={attempt.busy || !(password || passwordless)}
  {onyes}
  {onclose}
>
  {#if !passwordless}<Field
      label={t.password}
      testid="data-request-password"
      password
      bind:value={password}
      maxlength={256}
      autocomplete="current-password"
    />{/if}
  <FormError text={attempt.problem} testid="data-request-problem" />
  {#if attempt.problem === language.t.provider.stale && provider}
    <OidcButton {provider} label={language.t.provider.again(provider.name)} />
  {/if}
</Confirm>
