<script lang="ts">
  import Confirm from "../dialogs/Confirm.svelte";
  import { useConnection, useNavigation, usePage, useRooms } from "../state/context";
  import Field from "../ui/Field.svelte";
  import Icon from "../ui/Icon.svelte";
  import FormError from "../ui/FormError.svelte";
  import OidcButton from "./OidcButton.svelte";
  import { FormRequest } from "../state/app/form-request.svelte";

  /** Data export and account deletion. */
  let { passwordless, onclose }: { passwordless: boolean; onclose: () => void } = $props();
  const { language, toasts } = usePage();
  const connection = useConnection();
  const navigation = useNavigation();
  const rooms = useRooms();
  const t = $derived(language.t.account);
  const attempt = new FormRequest(() => t.problem);
  const provider = $derived(connection.home?.provider);
  const stale = $derived(attempt.problem === language.t.provider.stale);
  let asking = $state(false);
  let password = $state("");

  function cancel() {
    asking = false;
    password = attempt.problem = "";
  }

  async function remove() {
    const deleted = await attempt.run(() => connection.client!.accounts.remove(password), {
      forbidden: passwordless ? language.t.provider.stale : t.problem.wrongCurrent,
      conflict: t.problem.lastOwner,
    });
    if (!deleted) return;
    navigation.session?.close();
    connection.close();
    rooms.goHome();
    onclose();
    toasts.show(t.own.deleted);
  }
</script>

<section>
  <h3>{t.own.export}</h3>
  <p>{t.own.exportText}</p>
  <a class="button" href="/v1/account/export?files=true" download data-testid="export">{t.own.download}</a>
</section>
<section>
  <h3>{t.own.delete}</h3>
  <p>{t.own.deleteText}</p>
  <button type="button" class="button" data-testid="delete-account" onclick={() => (asking = true)}>
    <Icon name="bin" size={18} />
    {t.own.delete}
  </button>
</section>
{#if asking}
  <Confirm
    title={language.t.confirm.deleteAccount.title}
    text={t.own.deleteText}
    yes={t.own.deleteGo}
    testid="delete-for-ever"
    disabled={attempt.busy || !(password || passwordless)}
    onyes={remove}
    onclose={cancel}
  >
    {#if !passwordless}<Field
        label={t.field.password}
        testid="delete-password"
        password
        bind:value={password}
        maxlength={256}
        autocomplete="current-password"
      />{/if}
    <FormError text={attempt.problem} testid="delete-problem" />
    {#if stale && provider}<OidcButton {provider} label={language.t.provider.again(provider.name)} />{/if}
  </Confirm>
{/if}

<style>
  section {
    display: grid;
    justify-items: start;
    gap: 10px;
  }
  section + section {
    margin-top: 24px;
    padding-top: 20px;
    border-top: 1px solid var(--line);
  }
  a {
    color: inherit;
  }
  h3 {
    font-size: 1.125rem;
  }
  p {
    color: var(--ink-soft);
    text-wrap: pretty;
  }
</style>
