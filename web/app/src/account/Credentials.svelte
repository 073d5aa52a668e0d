<script lang="ts">
  import { canUsePasskeys, type AccessGrant, type Account, type Passkey, type Profile } from "@hubbub/client";
  import { accessWords } from "../i18n/access-words";
  import GrantChoices from "../grants/GrantChoices.svelte";
  import { useConfirm } from "../state/use-confirm";
  import { useConnection, usePage } from "../state/context";
  import Field from "../ui/Field.svelte";
  import Icon from "../ui/Icon.svelte";
  import FormError from "../ui/FormError.svelte";
  import { guardUnsaved } from "../state/unsaved.svelte";
  import OidcButton from "./OidcButton.svelte";
  import Row from "../ui/Row.svelte";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { deviceName } from "./device-name";
  import { isLogin } from "./secret";

  interface Props {
    account: Account;
    /** Without a password to confirm, changes require a recent sign-in. */
    passwordless: boolean;
    onpassword: () => void;
    passkeys: readonly Passkey[];
    onpasskeys: (passkeys: readonly Passkey[]) => void;
  }
  /** Username, password and passkeys. */
  let { account, passwordless, onpassword, passkeys, onpasskeys }: Props = $props();
  const { language, toasts } = usePage();
  const connection = useConnection();
  const confirm = useConfirm();
  const t = $derived(language.t.account);
  const change = new FormRequest(() => t.problem);
  const provider = $derived(connection.home?.provider);
  const stale = $derived(change.problem === language.t.provider.stale);
  const keys = new FormRequest(() => t.problem);
  const offered = $derived(connection.home?.passkeys === true && canUsePasskeys());

  // svelte-ignore state_referenced_locally -- initial value
  let written = $state(account.login);
  const login = $derived(written.trim());
  let password = $state("");
  let current = $state("");
  let tried = $state(false);
  const short = $derived(password !== "" && [...password].length < 8);
  const changed = $derived(login !== account.login || password !== "");
  const hasPassword = $derived(password !== "");
  let grants = $state.raw<readonly AccessGrant[]>([]);
  let kept = $state<string[]>([]);
  let listed: Promise<unknown> | undefined;
  $effect(() => {
    [grants, kept] = [[], []];
    if (!hasPassword) return;
    listed = connection.client?.lastingRooms.affectedGrants().then(
      ({ issued }) => (grants = issued),
      () => {},
    );
  });
  guardUnsaved({
    get changed() {
      return changed;
    },
    get saving() {
      return change.busy;
    },
  });

  async function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    tried = true;
    if (!isLogin(login) || short || (current === "" && !passwordless)) return;
    // A password manager may submit before the user has seen the list.
    const seen = grants;
    await listed;
    if (grants.length > seen.length) return;
    const profile: Profile = {
      ...(!passwordless && { current }),
      ...(login !== account.login && { login }),
      ...(password && { password, keepGrants: kept }),
    };
    const done = await change.run(() => connection.client!.accounts.change(profile), {
      forbidden: passwordless ? language.t.provider.stale : t.problem.wrongCurrent,
      conflict: t.problem.taken,
    });
    if (!done) return;
    if (password) onpassword();
    password = current = "";
    tried = false;
    toasts.show(t.saved);
  }

  async function add() {
    const added = await keys.run(async () =>
      onpasskeys(await connection.client!.accounts.addPasskey(deviceName(navigator.userAgent))),
    );
    if (added) toasts.show(t.own.passkeyAdded);
  }

  async function remove(passkey: Passkey) {
    const words = language.t.confirm.removePasskey;
    if (!(await confirm({ ...words, title: words.title(passkey.label) }))) return;
    await keys.run(async () => onpasskeys(await connection.client!.accounts.removePasskey(passkey.id)), {
      conflict: language.t.provider.own.lastWay,
    });
  }
</script>

<form {onsubmit} novalidate>
  <h3>{passwordless ? language.t.provider.own.choosePassword : t.own.changeLogin}</h3>
  <Field
    label={t.field.login}
    testid="change-login"
    bind:value={written}
    problem={tried && !isLogin(login) ? t.field.loginWrong : undefined}
    maxlength={32}
    autocomplete="username"
    autocapitalize="off"
    spellcheck="false"
  />
  <Field
    label={t.field.newPassword}
    testid="change-password"
    password
    bind:value={password}
    hint={passwordless ? language.t.provider.own.passwordless : password ? t.own.changeHint : t.own.keepPassword}
    problem={tried && short ? t.field.passwordShort : undefined}
    maxlength={256}
    autocomplete="new-password"
  />
  {#if changed && !passwordless}
    <Field
      label={t.field.current}
      testid="current-password"
      password
      bind:value={current}
      problem={tried && current === "" ? t.field.passwordMissing : undefined}
      maxlength={256}
      autocomplete="current-password"
    />
  {/if}
  <GrantChoices {grants} hint={accessWords(language.locale).passwordHint} bind:chosen={kept} />
  <FormError text={change.problem} testid="change-problem" />
  {#if stale && provider}<OidcButton {provider} label={language.t.provider.again(provider.name)} />{/if}
  <button class="button" type="submit" data-testid="save-login" disabled={change.busy || !changed}>{t.save}</button>
</form>

{#if offered || passkeys.length > 0}
  <section>
    <h3>{t.own.passkeys}</h3>
    <p>{t.own.passkeysHint}</p>
    <ul>
      {#each passkeys as passkey (passkey.id)}
        <Row
          title={passkey.label}
          line={passkey.usedAt ? t.own.used(language.when.ago(passkey.usedAt, Date.now())) : t.own.neverUsed}
          data-testid="passkey"
        >
          {#snippet mark()}<span class="mark"><Icon name="key" /></span>{/snippet}
          {#snippet tools()}
            <button
              type="button"
              class="icon-button"
              data-testid="remove-passkey"
              title={t.own.removeName(passkey.label)}
              aria-label={t.own.removeName(passkey.label)}
              disabled={keys.busy}
              onclick={() => remove(passkey)}
            >
              <Icon name="bin" />
            </button>
          {/snippet}
        </Row>
      {/each}
    </ul>
    <FormError text={keys.problem} testid="passkey-problem" />
    {#if offered}<button type="button" class="button" data-testid="add-passkey" disabled={keys.busy} onclick={add}>
        <Icon name="plus" size={18} />
        {t.own.addPasskey}
      </button>{/if}
  </section>
{/if}

<style>
  form,
  section {
    display: grid;
    gap: 14px;
  }
  section {
    gap: 10px;
    margin-top: 24px;
    padding-top: 20px;
    border-top: 1px solid var(--line);
  }
  h3 {
    font-size: 1.125rem;
  }
  p {
    font-size: 0.9375rem;
    color: var(--ink-soft);
  }
  .button {
    justify-self: start;
  }
  .mark {
    color: var(--ember);
  }
</style>
