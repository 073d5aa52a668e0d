<script lang="ts">
  import { canEncrypt } from "@hubbub/client";
  import {
    openAdmin,
    openNewRoom,
    openOrganize,
    openPeople,
    openServerSettings,
  } from "../state/app/global-dialogs.svelte";
  import { useConnection, useHome, usePage } from "../state/context";
  import { useLists } from "../state/home/lists.svelte";
  import { contextMenu, type MenuAnchor } from "../ui/context-menu";
  import ContextMenu from "../ui/ContextMenu.svelte";
  import Icon from "../ui/Icon.svelte";
  import MenuItem from "../ui/MenuItem.svelte";
  import InboxButton from "./inbox/InboxButton.svelte";
  import ServerMark from "./ServerMark.svelte";

  /** The server's name, which opens its menu. On a phone it is the page's `heading`. */
  let { heading = false }: { heading?: boolean } = $props();
  const page = usePage();
  const { dialog, language } = page;
  const connection = useConnection();
  const home = useHome();
  const lists = useLists();
  const t = $derived(language.t);
  let menu = $state.raw<MenuAnchor>();
</script>

<header>
  {#if heading}<span class="logo"><ServerMark /></span>{:else}
    <button
      type="button"
      class="icon-button"
      data-testid="home-start"
      title={t.sidebar.start}
      aria-label={t.sidebar.start}
      onclick={() => home.show({ kind: "start" })}
    >
      <ServerMark />
    </button>
  {/if}
  <svelte:element this={heading ? "h1" : "div"} class="server">
    <button
      type="button"
      class="line-button"
      data-testid="server-name"
      title={t.sidebar.serverMenu}
      aria-haspopup="menu"
      aria-expanded={menu !== undefined}
      onclick={(event) => (menu = menu ? undefined : { element: event.currentTarget })}
      {@attach contextMenu((at) => (menu = at))}
    >
      <span class="cut">{home.serverName}</span><Icon name={menu ? "up" : "down"} size={18} />
    </button>
  </svelte:element>
  <InboxButton />
</header>

{#if menu}
  <ContextMenu at={menu} label={home.serverName} testid="server-menu" onclose={() => (menu = undefined)}>
    {#if home.mayManageAccounts}
      <MenuItem icon="invite" testid="invite-people" onclick={() => openServerSettings("invitations")}>
        {t.sidebar.invitePeople}
      </MenuItem>
      <MenuItem icon="gear" testid="people" onclick={openPeople}>{t.sidebar.serverSettings}</MenuItem>
      <MenuItem
        icon="pause"
        testid="pause-newcomers"
        checked={Boolean(connection.home?.pausedAfter)}
        hint={t.moderation.newcomers.pauseHint}
        onclick={() => page.attempt(connection.client!.accounts.pauseNewcomers(!connection.home?.pausedAfter))}
      >
        {t.moderation.newcomers.pause}
      </MenuItem>
    {/if}
    {#if connection.may("inspect_server")}
      <MenuItem icon="pulse" testid="admin" onclick={openAdmin}>{t.admin.title}</MenuItem>
    {/if}
    <hr />
    {#if home.mayCreateRooms}
      <MenuItem icon="plus" testid="menu-new-room" onclick={openNewRoom}>{t.home.newRoom}</MenuItem>
    {:else if canEncrypt() && !connection.home?.noEncryptedRooms}
      <MenuItem icon="lock" testid="menu-new-encrypted-room" onclick={openNewRoom}>{t.home.newEncryptedRoom}</MenuItem>
    {/if}
    {#if lists.mayArrange && lists.layout.some(({ rooms }) => rooms.length > 0)}
      <MenuItem icon="sort" testid="organize-rooms" onclick={openOrganize}>{t.organize.title}</MenuItem>
    {/if}
    <hr />
    <MenuItem
      icon="mark-read"
      testid="menu-mark-all-read"
      disabled={!home.conversations.some(({ unread }) => unread > 0)}
      onclick={() => void home.reads.markAllRead()}
    >
      {t.sidebar.markAllRead}
    </MenuItem>
    <MenuItem icon="search" testid="open-switcher" onclick={() => (lists.switcherOpen = true)}>
      {t.sidebar.switcher}
    </MenuItem>
    {#if !heading}
      <MenuItem icon="keyboard" onclick={() => (dialog.open = "shortcuts")}>{t.shortcuts.title}</MenuItem>
    {/if}
  </ContextMenu>
{/if}

<style>
  header {
    display: flex;
    align-items: center;
    padding: 6px 0;
  }
  header > :global(.icon-button) {
    flex: none;
  }
  .logo {
    padding: 0 4px 0 18px;
  }
  .server {
    flex: 1;
    min-width: 0;
  }
  .line-button {
    gap: 4px;
    width: auto;
    max-width: 100%;
    min-height: 40px;
    padding: 0 6px;
    border-radius: 10px;
    font: 700 1.125rem / 1.4 var(--display);
    letter-spacing: -0.02em;
  }
  header:has(h1) {
    padding: 0 10px 0 0;
  }
  h1 .line-button {
    min-height: 44px;
    font-size: 1.375rem;
  }
</style>
