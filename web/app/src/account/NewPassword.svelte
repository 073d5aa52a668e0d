<script lang="ts">
  import type { AccessGrant, Account } from "@hubbub/client";
  import { accessWords } from "../i18n/access-words";
  import GrantChoices from "../grants/GrantChoices.svelte";
  import { useConnection, useHome, usePage } from "../state/context";
  import Field from "../ui/Field.svelte";
  import FormError from "../ui/FormError.svelte";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { authenticate } from "./auth";

  interface Props {
    secret: string;
    login: string;
    /** What the new password suspends. */
    grants: readonly AccessGrant[];
    onentered: (account: Account) => void;
  }
  /** The form behind a password reset link. */
  let { secret, login, grants, onentered }: Props = $props();
  const page = usePage();
  const parts = { page, connection: useConnection(), home: useHome() };
  const t = $derived(page.language.t.account);
  const attempt = new FormRequest(() => t.problem);
  let password = $state("");
  let kept = $state<string[]>([]);
  let tried = $state(false);
  const short = $derived([...password].length < 8);

  async function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    tried = true;
    if (short) return;
    let account: Account | undefined;
    if (
      await attempt.run(
        async () => (account = await authenticate(parts, (accounts) => accounts.reset(secret, password, kept))),
        { not_found: t.problem.linkGone },
      )
    )
      onentered(account!);
  }
</script>

<form {onsubmit} novalidate>
  <!-- Lets password managers associate the password with the username. -->
  <input class="unseen" value={login} autocomplete="username" readonly tabindex="-1" aria-hidden="true" />
  <Field
    label={t.field.newPassword}
    testid="reset-password"
    password
    bind:value={password}
    hint={t.field.passwordHint}
    problem={tried && short ? t.field.passwordShort : undefined}
    maxlength={256}
    autocomplete="new-password"
  />
  <GrantChoices {grants} hint={accessWords(page.language.locale).passwordHint} bind:chosen={kept} />
  <FormError text={attempt.problem} />
  <button class="button primary" type="submit" data-testid="reset" disabled={attempt.busy}>
    {attempt.busy ? t.up.going : t.link.resetGo}
  </button>
</form>

<style>
  form {
    position: relative;
    display: grid;
    gap: 16px;
  }
  .button {
    min-height: 50px;
  }
</style>
