<script lang="ts">
  import type { Conversation } from "@hubbub/client";
  import { openPerson } from "../state/app/global-dialogs.svelte";
  import { useCalls, useConnection, useHome, usePage } from "../state/context";
  import { useLists } from "../state/home/lists.svelte";
  import type { MenuAnchor } from "../ui/context-menu";
  import ContextMenu from "../ui/ContextMenu.svelte";
  import MenuItem from "../ui/MenuItem.svelte";
  import NotifyMenuItems from "./NotifyMenuItems.svelte";
  import ReadMenuItem from "./ReadMenuItem.svelte";

  /** The menu of a direct or group conversation in the sidebar. */
  let { conversation, at, onclose }: { conversation: Conversation; at: MenuAnchor; onclose: () => void } = $props();
  const page = usePage();
  const home = useHome();
  const lists = useLists();
  const calls = useCalls();
  const connection = useConnection();
  const t = $derived(page.language.t);
  const others = $derived(conversation.people.filter(({ id }) => id !== home.account?.id));
  const person = $derived(conversation.kind === "direct" ? others[0] : undefined);

  function close() {
    lists.markRead([conversation]);
    lists.close(conversation);
  }
  async function leave() {
    const { id } = conversation;
    const { title, text, textLast, yes } = t.confirm.leaveGroup;
    // The question outlasts the menu.
    if (!(await page.confirmation.ask({ title, text: others.length > 0 ? text : textLast, yes }))) return;
    if (home.view.kind === "conversation" && home.view.id === id) home.back();
    if (connection.client)
      await page.attempt(connection.client.conversations.change(id, { leave: true, stayOut: true }));
  }
</script>

<ContextMenu {at} label={home.nameOf(conversation)} testid="conversation-row-menu" {onclose}>
  <ReadMenuItem {conversation} />
  {#if person}
    <MenuItem icon="person" testid="menu-profile" onclick={() => openPerson(person, at.element)}>
      {t.sidebar.profile}
    </MenuItem>
    <MenuItem icon="phone" disabled={calls.busy} onclick={() => void calls.place(person, "audio")}>
      {t.call.call}
    </MenuItem>
  {/if}
  <hr />
  <NotifyMenuItems {conversation} />
  <hr />
  {#if conversation.kind === "group"}
    <MenuItem icon="leave" colour="alarm" testid="menu-leave" onclick={leave}>{t.home.leaveGroup}</MenuItem>
  {:else}
    <MenuItem icon="close" testid="menu-close" onclick={close}>{t.sidebar.close}</MenuItem>
  {/if}
</ContextMenu>
