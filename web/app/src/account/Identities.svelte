<script lang="ts">
  import type { Identity } from "@hubbub/client";
  import { useConfirm } from "../state/use-confirm";
  import { useConnection, usePage } from "../state/context";
  import { FormRequest } from "../state/app/form-request.svelte";
  import Icon from "../ui/Icon.svelte";
  import FormError from "../ui/FormError.svelte";
  import Row from "../ui/Row.svelte";
  import OidcButton from "./OidcButton.svelte";

  /** The linked OIDC identities. */
  let {
    identities,
    onidentities,
  }: { identities: readonly Identity[]; onidentities: (identities: readonly Identity[]) => void } = $props();
  const { language } = usePage();
  const connection = useConnection();
  const confirm = useConfirm();
  const t = $derived(language.t);
  const attempt = new FormRequest(() => t.account.problem);
  const provider = $derived(connection.home?.provider);
  const plain = (address: string) => address.replace(/\/$/u, "");
  const known = $derived(identities.some(({ issuer }) => provider && plain(issuer) === plain(provider.issuer)));

  async function remove({ id, label }: Identity) {
    const words = language.t.confirm.removeIdentity;
    if (!(await confirm({ ...words, title: words.title(label) }))) return;
    await attempt.run(async () => onidentities(await connection.client!.accounts.removeIdentity(id)), {
      conflict: t.provider.own.lastWay,
    });
  }
</script>

{#if provider || identities.length > 0}
  <section>
    <h3>{t.provider.own.title}</h3>
    <p>{t.provider.own.hint}</p>
    <ul>
      {#each identities as identity (identity.id)}
        {@const used = t.account.own.used(language.when.ago(identity.usedAt, Date.now()))}
        <Row title={identity.label} line={`${new URL(identity.issuer).host} · ${used}`} data-testid="identity">
          {#snippet mark()}<span class="mark"><Icon name="door" /></span>{/snippet}
          {#snippet tools()}
            <button
              type="button"
              class="icon-button"
              data-testid="remove-identity"
              title={t.account.own.removeName(identity.label)}
              aria-label={t.account.own.removeName(identity.label)}
              disabled={attempt.busy}
              onclick={() => remove(identity)}
            >
              <Icon name="bin" />
            </button>
          {/snippet}
        </Row>
      {/each}
    </ul>
    <FormError text={attempt.problem} testid="identity-problem" />
    {#if provider && !known}<OidcButton {provider} by={{ add: true }} label={t.provider.own.add(provider.name)} />{/if}
  </section>
{/if}

<style>
  section {
    display: grid;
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
  .mark {
    color: var(--ember);
  }
</style>
