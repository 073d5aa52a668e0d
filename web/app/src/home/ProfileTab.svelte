<script lang="ts">
  import { useConnection, useHome, usePage } from "../state/context";
  import Icon, { type IconName } from "../ui/Icon.svelte";
  import Avatar from "../ui/Avatar.svelte";
  import SignOut from "../account/SignOut.svelte";
  import StatusButton from "./StatusButton.svelte";
  import {
    openAccount,
    openAdmin,
    openConnectionTest,
    openPeople,
    openSettings,
  } from "../state/app/global-dialogs.svelte";

  /** A phone's profile tab. */
  const { language } = usePage();
  const connection = useConnection();
  const home = useHome();
  const t = $derived(language.t);
</script>

{#snippet item(icon: IconName, text: string, testid: string, onclick: () => void)}
  <li><button type="button" data-testid={testid} {onclick}><Icon name={icon} /> {text}</button></li>
{/snippet}

{#if home.account}
  <section data-testid="you">
    <Avatar person={home.account} size="104px" />
    <h1>{home.account.name}</h1>
    {#if home.account.about}<p>{home.account.about}</p>{/if}
    <StatusButton labelled />
    <ul>
      {@render item("pencil", t.home.profile, "own-account", openAccount)}
      {@render item("gear", t.controls.settings, "home-settings", () => openSettings())}
      {@render item("broadcast", t.home.connectionTest, "connection-test", openConnectionTest)}
      {#if home.mayManageAccounts}{@render item("gear", t.sidebar.serverSettings, "people", openPeople)}{/if}
      {#if connection.may("inspect_server")}{@render item("pulse", t.admin.title, "admin", openAdmin)}{/if}
    </ul>
    <div><SignOut /></div>
  </section>
{/if}

<style>
  section {
    display: grid;
    justify-items: center;
    gap: 4px;
    padding: 28px 6px;
    text-align: center;
  }
  h1 {
    margin-top: 14px;
    font-size: 1.75rem;
    overflow-wrap: anywhere;
  }
  p {
    color: var(--ink-soft);
    overflow-wrap: anywhere;
  }
  ul {
    width: 100%;
    margin-top: 24px;
    border-radius: 20px;
    background: var(--surface);
    box-shadow: inset 0 0 0 1px var(--line);
  }
  div {
    margin-top: 20px;
  }
  li + li {
    border-top: 1px solid var(--line);
  }
  button {
    display: flex;
    align-items: center;
    gap: 14px;
    width: 100%;
    min-height: 56px;
    padding: 0 18px;
    font-weight: 600;
    text-align: left;
  }
</style>
