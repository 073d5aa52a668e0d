<script lang="ts">
  import type { Account } from "@hubbub/client";
  import { tick } from "svelte";
  import { useConnection, useHome, usePage } from "../state/context";
  import { toName } from "../text/display-name";
  import Field from "../ui/Field.svelte";
  import FormError from "../ui/FormError.svelte";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { authenticate } from "./auth";
  import { isLogin, toLogin } from "./secret";

  interface Props {
    /** The invitation secret. */
    link?: string;
    /** Called as the name is typed. */
    onname?: (name: string) => void;
    onentered: (account: Account) => void;
  }
  /** The sign-up form. */
  let { link, onname, onentered }: Props = $props();
  const page = usePage();
  const parts = { page, connection: useConnection(), home: useHome() };
  const t = $derived(page.language.t.account);
  const attempt = new FormRequest(() => t.problem);

  let name = $state(page.name);
  /** The username as typed. Until then it is derived from the name. */
  let written = $state<string>();
  const login = $derived(written?.trim() ?? toLogin(name));
  let password = $state("");
  let tried = $state(false);
  const errors = $derived({
    name: toName(name) === "" ? t.field.nameMissing : "",
    login: login === "" ? t.field.loginMissing : isLogin(login) ? "" : t.field.loginWrong,
    password: [...password].length < 8 ? t.field.passwordShort : "",
  });
  const visibleErrors = $derived(tried ? errors : { name: "", login: "", password: "" });

  $effect(() => onname?.(name));

  async function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    const form = event.currentTarget as HTMLFormElement;
    tried = true;
    if (errors.name || errors.login || errors.password) {
      await tick();
      return form.querySelector<HTMLElement>("[aria-invalid]")?.focus();
    }
    let account: Account | undefined;
    const invited = link === undefined ? {} : { link };
    const done = await attempt.run(
      async () =>
        (account = await authenticate(parts, (accounts) =>
          accounts.signUp({ login, password, name: toName(name), ...invited }),
        )),
      { conflict: t.problem.taken, forbidden: t.problem.needsInvitation, not_found: t.problem.linkGone },
    );
    if (done && account) onentered(account);
  }
</script>

<form {onsubmit} novalidate data-testid="new-account">
  <Field
    label={t.field.name}
    testid="new-name"
    bind:value={name}
    hint={t.field.nameHint}
    problem={visibleErrors.name}
    maxlength={64}
    autocomplete="nickname"
    required
  />
  <Field
    label={t.field.login}
    testid="new-login"
    bind:value={() => written ?? login, (value) => (written = value)}
    hint={t.field.loginHint}
    problem={visibleErrors.login}
    maxlength={32}
    autocomplete="username"
    autocapitalize="off"
    spellcheck="false"
    required
  />
  <Field
    label={t.field.password}
    testid="new-password"
    password
    bind:value={password}
    hint={t.field.passwordHint}
    problem={visibleErrors.password}
    maxlength={256}
    autocomplete="new-password"
    required
  />
  <FormError text={attempt.problem} testid="account-problem" />
  <div class="form-actions">
    <button class="button primary" type="submit" data-testid="make-account" disabled={attempt.busy}>
      {attempt.busy ? t.up.going : t.up.go}
    </button>
  </div>
</form>

<style>
  form {
    display: grid;
    gap: 16px;
  }
  .button {
    min-height: 50px;
    font-size: 1.0625rem;
  }
</style>
