<script lang="ts">
  import type { OwnAccount } from "@hubbub/client";
  import { onMount } from "svelte";
  import AccountData from "../account/AccountData.svelte";
  import Credentials from "../account/Credentials.svelte";
  import Devices from "../account/Devices.svelte";
  import Identities from "../account/Identities.svelte";
  import Profile from "../account/Profile.svelte";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { closePage } from "../state/app/global-dialogs.svelte";
  import { useConnection, useHome, usePage } from "../state/context";
  import FormError from "../ui/FormError.svelte";

  /** The sections about the user's account. */
  let { section }: { section: string } = $props();
  const { language } = usePage();
  const connection = useConnection();
  const home = useHome();
  const attempt = new FormRequest(() => language.t.account.problem);
  let own = $state.raw<OwnAccount>();

  const read = () => attempt.run(async () => (own = await connection.client!.accounts.own()));
  onMount(read);
</script>

<FormError text={attempt.problem} />
{#if home.account}
  {#if section === "profile"}<Profile account={home.account} />
  {:else if section === "data"}<AccountData passwordless={own?.passwordless === true} onclose={closePage} />
  {:else if own}
    {#if section === "security"}
      <Credentials
        account={home.account}
        passwordless={own.passwordless === true}
        onpassword={read}
        passkeys={own.passkeys}
        onpasskeys={(passkeys) => (own = { ...own!, passkeys })}
      />
      <Identities identities={own.identities} onidentities={(identities) => (own = { ...own!, identities })} />
    {:else}<Devices devices={own.devices} ondevices={(devices) => (own = { ...own!, devices })} />{/if}
  {/if}
{/if}
