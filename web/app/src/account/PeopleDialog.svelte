<script lang="ts">
  import type { Account } from "@hubbub/client";
  import { onMount } from "svelte";
  import { useConnection, useHome, usePage } from "../state/context";
  import Modal from "../ui/Modal.svelte";
  import Sections from "../ui/Sections.svelte";
  import Accounts from "./Accounts.svelte";
  import Bots from "./Bots.svelte";
  import Groups from "./Groups.svelte";
  import Invitations from "./Invitations.svelte";
  import ActiveTimeouts from "./ActiveTimeouts.svelte";
  import ServerBans from "./ServerBans.svelte";
  import ServerSettings from "./ServerSettings.svelte";

  /** Server administration: accounts, invitations, bots and settings. */
  let { onclose }: { onclose: () => void } = $props();
  const { language, toasts } = usePage();
  const connection = useConnection();
  const home = useHome();
  const t = $derived(language.t.house);
  const owner = $derived(home.account?.role === "owner");
  let section = $state<"people" | "groups" | "invitations" | "bots" | "server">("people");
  let waiting = $state.raw<readonly Account[]>([]);

  onMount(async () => {
    waiting = (await connection.client?.accounts.list({ state: "waiting" }).catch(() => [])) ?? [];
  });

  $effect(() => {
    if (!home.account) onclose();
  });
</script>

<Modal title={t.title} testid="people-dialog" wide {onclose}>
  <Sections
    label={t.sections}
    testid="house"
    bind:value={section}
    sections={[
      { value: "people", label: t.people, count: waiting.length },
      { value: "groups", label: language.t.groups.title },
      { value: "invitations", label: t.invitations },
      { value: "bots", label: language.t.bots.title },
      ...(owner ? [{ value: "server" as const, label: t.server }] : []),
    ]}
  >
    {#if section === "people"}<Accounts
        {owner}
        {waiting}
        ondecided={(person) => (waiting = waiting.filter(({ id }) => id !== person.id))}
      /><ActiveTimeouts /><ServerBans />
    {:else if section === "groups"}<Groups />
    {:else if section === "invitations"}<Invitations />
    {:else if section === "bots"}<Bots />
    {:else}<ServerSettings again onnamed={() => toasts.show(language.t.account.saved)} />{/if}
  </Sections>
</Modal>
