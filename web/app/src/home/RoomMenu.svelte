<script lang="ts">
  import type { HubbubError, RoomSummary } from "@hubbub/client";
  import { cleanupWords } from "../i18n/cleanup-words";
  import { openInvite, openOrganize, openRoomSettings } from "../state/app/global-dialogs.svelte";
  import { useConnection, useHome, useNavigation, usePage, useRooms } from "../state/context";
  import { useLists } from "../state/home/lists.svelte";
  import { moveRoom, stepOf, type Place } from "../text/room-moves";
  import { pathOfRoom } from "../text/room-name";
  import { shareableLink } from "../text/shareable-link";
  import type { MenuAnchor } from "../ui/context-menu";
  import ContextMenu from "../ui/ContextMenu.svelte";
  import { copy } from "../ui/copy";
  import MenuItem from "../ui/MenuItem.svelte";
  import NotifyMenuItems from "./NotifyMenuItems.svelte";
  import ReadMenuItem from "./ReadMenuItem.svelte";

  let { room, at, onclose }: { room: RoomSummary; at: MenuAnchor; onclose: () => void } = $props();
  const page = usePage();
  const { keys, language, titles, toasts } = page;
  const connection = useConnection();
  const home = useHome();
  const lists = useLists();
  const rooms = useRooms();
  const navigation = useNavigation();
  const t = $derived(language.t);
  const { name } = $derived(room);
  const conversation = $derived(home.ofRoom(name));
  const hasKey = $derived(keys.of(name) !== undefined);
  /** A link without the key would lead to an unencrypted room of this name. */
  const encrypted = $derived(hasKey || (!room.lasting && (room.encrypted === true || keys.isEncrypted(name))));
  const isPrivate = $derived(room.lasting?.enter === "invited");
  /** In other rooms, leaving only gives up a role, and a listener's demotion stays. */
  const mayLeave = $derived(!!room.lasting?.role && (isPrivate || room.lasting.role !== "listener"));
  const question = $derived(isPrivate ? t.confirm.leavePrivateRoom : t.confirm.leaveOpenRoom);

  async function copyLink() {
    const copied = await copy(shareableLink(location.origin + pathOfRoom(name), connection.home));
    toasts.show(copied ? language.t.home.linkCopied : language.t.sidebar.copyFailed);
  }
  async function leaveRoom() {
    const left = name; // the question outlasts the menu
    if (!(await page.confirmation.ask(question))) return;
    if (navigation.room === left) rooms.leave();
    if (home.view.kind === "room" && home.view.room === left) home.back();
    await page.attempt(
      connection.client!.lastingRooms.leave(left).catch((error: HubbubError) => {
        if (error.reason !== "conflict") throw error;
        toasts.show(cleanupWords(language.locale).lastHost);
      }),
    );
  }
  function move(place: Place) {
    const layout = moveRoom(lists.layout, name, place);
    const index = layout.find((category) => category.name === place.category)!.rooms.indexOf(name);
    // Its row would disappear in a collapsed category.
    lists.setCollapsed([place.category], false);
    lists.arrange(layout);
    toasts.announcer.announce(t.sidebar.moved(titles.of(name), index + 1, place.category));
  }
</script>

<ContextMenu {at} label={titles.of(name)} testid="room-menu" {onclose}>
  {#if conversation}<ReadMenuItem {conversation} />{/if}
  <MenuItem
    icon="invite"
    testid="menu-invite"
    disabled={encrypted && !hasKey}
    onclick={() => openInvite(name, at.element)}
  >
    {t.room.invite}
  </MenuItem>
  {#if !encrypted}<MenuItem icon="link" testid="menu-copy-link" onclick={copyLink}>{t.sidebar.copyLink}</MenuItem>{/if}
  <hr />
  {#if conversation}<NotifyMenuItems {conversation} />{/if}
  <hr />
  {#if home.mayManage(name)}
    <MenuItem icon="gear" testid="menu-room-settings" onclick={() => openRoomSettings(name)}>
      {t.home.roomSettings}
    </MenuItem>
  {/if}
  {#if lists.mayArrange && room.lasting}
    {#each [-1, 1] as const as step (step)}
      {@const place = stepOf(lists.layout, name, step)}
      <MenuItem
        icon={step < 0 ? "up" : "down"}
        testid={step < 0 ? "menu-move-up" : "menu-move-down"}
        disabled={!place}
        onclick={() => place && move(place)}
      >
        {step < 0 ? t.sidebar.moveUp : t.sidebar.moveDown}
      </MenuItem>
    {/each}
    <MenuItem icon="sort" onclick={openOrganize}>{t.organize.title}</MenuItem>
  {/if}
  <hr />
  {#if navigation.room === name}
    <MenuItem icon="leave" colour="alarm" testid="menu-leave" onclick={() => void rooms.requestLeave()}>
      {t.sidebar.disconnect}
    </MenuItem>
  {/if}
  {#if mayLeave && !home.moderates(room.name)}
    <MenuItem icon="close" colour="alarm" testid="menu-leave-room" onclick={leaveRoom}>
      {question.yes}
    </MenuItem>
  {/if}
</ContextMenu>
