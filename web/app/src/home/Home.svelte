<script lang="ts">
  import { onDestroy, untrack } from "svelte";
  import { MediaQuery } from "svelte/reactivity";
  import CaptionStrip from "../captions/CaptionStrip.svelte";
  import KeyboardShortcuts from "../room/KeyboardShortcuts.svelte";
  import Room from "../room/Room.svelte";
  import TextRoom from "../room/TextRoom.svelte";
  import IdlePrompt from "../room/IdlePrompt.svelte";
  import { useConnection, useHome, useNavigation, useOptionalRoomPart, usePage } from "../state/context";
  import ConnectionNotice from "./ConnectionNotice.svelte";
  import ConversationView from "./ConversationView.svelte";
  import { membersCover, openRoomSettings } from "../state/app/global-dialogs.svelte";
  import HomeCall from "./HomeCall.svelte";
  import NavigationKeys from "./NavigationKeys.svelte";
  import PeoplePanel from "./PeoplePanel.svelte";
  import PhoneLists from "./PhoneLists.svelte";
  import RoomPreview from "./RoomPreview.svelte";
  import SearchPanel from "./SearchPanel.svelte";
  import Sidebar from "./Sidebar.svelte";
  import SidebarToggle from "./SidebarToggle.svelte";
  import Tabs from "./Tabs.svelte";
  import VoiceBar from "./VoiceBar.svelte";
  import VoiceElsewhere from "./VoiceElsewhere.svelte";
  import Welcome from "./Welcome.svelte";
  import { Lists, provideLists } from "../state/home/lists.svelte";
  import { Sidebar as SidebarState } from "../state/home/sidebar.svelte";
  import { aboveKeyboard } from "../ui/above-keyboard";
  import { narrow as narrowWindow } from "../ui/narrow";
  import { pageHistory } from "../ui/page-history";
  import { actionOf } from "../ui/shortcuts";

  /** The signed-in view. */
  const home = useHome();
  const navigation = useNavigation();
  const page = usePage();
  const { dialog, preferences, titles } = page;
  const lists = provideLists(new Lists(page, useConnection(), home, navigation));
  $effect(() => {
    const { view } = home;
    untrack(() => lists.visit(view));
  });
  // This view ends at sign-out, and the next user of the browser must not find the names of private rooms.
  onDestroy(() => lists.forgetRecent());
  const roomInfo = $derived.by(useOptionalRoomPart("roomInfo"));
  const ownActions = $derived.by(useOptionalRoomPart("ownActions"));
  const voice = $derived.by(useOptionalRoomPart("voice"));
  const video = $derived.by(useOptionalRoomPart("video"));
  const chat = $derived.by(useOptionalRoomPart("chat"));
  const announcer = $derived.by(useOptionalRoomPart("announcer"));
  const permissions = $derived.by(useOptionalRoomPart("permissions"));
  /** Whether the user may make the joined room persistent, which its settings offer. An encrypted room cannot be. */
  const mayKeep = $derived(
    roomInfo !== undefined &&
      roomInfo.key === undefined &&
      home.rooms.get(roomInfo.name)?.lasting === undefined &&
      permissions?.mayModerate === true &&
      home.mayCreateRooms,
  );
  const narrow = new MediaQuery(narrowWindow);
  // A phone starts at the room list.
  $effect(() => lists.greet(!narrow.current));
  const call = $derived(home.callShown ? navigation.call : null);
  /** Whether the joined room or the call is in view, with its own controls. */
  const inVoice = $derived(call !== null || home.inVoiceRoom);
  // In wider windows a screen share is readable beside the sidebar.
  const small = new MediaQuery("max-width: 2000px");
  const shared = $derived(video?.presenter !== undefined);
  const sidebar = new SidebarState(() => shared && inVoice && small.current);
  $effect(() => {
    if (!shared) sidebar.resetOverride();
  });
  const folded = $derived(!narrow.current && sidebar.collapsed);
  const spacious = new MediaQuery("min-width: 1200px");
  const searching = $derived(spacious.current && !narrow.current && !folded && home.search.state !== "idle");
  const onback = $derived(narrow.current ? () => home.back() : undefined);
  /** Handles the shortcuts dialog key while no `KeyboardShortcuts` does. */
  function onkeydown(event: KeyboardEvent) {
    if (roomInfo || actionOf(event) !== "shortcuts") return;
    event.preventDefault();
    dialog.open = "shortcuts";
  }
  $effect(() => {
    const lasting = [...home.rooms.values()].map(({ name, lasting }) => ({ room: name, title: lasting?.title }));
    untrack(() => titles.update(lasting));
  });
  const reading = $derived(home.view.kind !== "start" || call !== null);
  /** A direct message has no member list. */
  const direct = $derived.by(() => {
    const { view } = home;
    return view.kind === "conversation" && home.conversations.find(({ id }) => id === view.id)?.kind !== "group";
  });
  const people = $derived.by(() => {
    if (inVoice) return call === null && chat?.panel.members === true;
    return reading && !direct && (narrow.current ? home.peopleDrawer : preferences.peopleOpen);
  });
  function closePeople() {
    if (inVoice && chat) chat.panel.members = false;
    else if (narrow.current) home.peopleDrawer = false;
    else preferences.peopleOpen = false;
  }
  const covers = $derived(people && narrow.current);
  $effect(() => {
    if (!covers) return;
    membersCover.shown = true;
    const stop = pageHistory().open(() => (closePeople(), "closed"));
    return () => {
      membersCover.shown = false;
      stop();
    };
  });
</script>

<svelte:window {onkeydown} />
<NavigationKeys />

<!-- Voice shortcuts work in every view. The joined room mounts its own. -->
{#if roomInfo && !inVoice}
  <KeyboardShortcuts
    onkey={(action) => {
      if (action === "hand" && !roomInfo.inCall) void ownActions?.toggleHand();
      else if (action === "deafen") voice?.toggleDeafened();
      else if (action === "shortcuts") dialog.open = action;
    }}
  />
  <p class="unseen" aria-live="polite">{announcer?.text}</p>
{/if}

<div class="home" class:narrow={narrow.current} class:folded class:searching data-testid="home" {@attach aboveKeyboard}>
  {#if !narrow.current && !folded}<Sidebar resultsBeside={searching} />{/if}
  {#if searching}<SearchPanel />{/if}
  <div class="middle">
    {#if !narrow.current}<SidebarToggle {sidebar} />{/if}
    {#if !inVoice}<ConnectionNotice />{/if}
    {#if roomInfo && !inVoice}<IdlePrompt over />{/if}
    {#if call}<HomeCall current={call} {onback} />
    {:else if home.view.kind === "room"}
      {#if roomInfo?.settings?.textOnly && home.inVoiceRoom}
        {#key roomInfo}<TextRoom />{/key}
      {:else if roomInfo && home.inVoiceRoom}
        {@const { name } = roomInfo}
        {#key roomInfo}<Room
            {onback}
            inHome
            onmanage={home.mayManage(name) || mayKeep ? () => openRoomSettings(name) : undefined}
          />{/key}
      {:else}
        {#key home.view.room}<RoomPreview name={home.view.room} seq={home.view.seq} {onback} />{/key}
      {/if}
    {:else if home.view.kind === "conversation"}
      {#key home.view.id}<ConversationView id={home.view.id} seq={home.view.seq} {onback} />{/key}
    {:else if narrow.current}<PhoneLists />
    {:else}<Welcome />{/if}
    {#if !inVoice}<CaptionStrip />{/if}
  </div>
  {#if people}<PeoplePanel onclose={closePeople} />{/if}
  {#if narrow.current || folded}
    {#if roomInfo && !inVoice}<div class="voice"><VoiceBar /></div>
    {:else if home.replaced}<div class="voice"><VoiceElsewhere /></div>{/if}
    {#if narrow.current && !reading}<Tabs />{/if}
  {/if}
</div>

<style>
  .home {
    display: grid;
    --sidebar: clamp(248px, 23vw, 316px);
    grid-template: minmax(0, 1fr) / var(--sidebar) minmax(0, 1fr) auto;
    height: 100dvh;
    overflow: hidden;
    /* The heights of the lists' rows. */
    --row: 44px;
    --small-row: 40px;
  }
  @media (pointer: fine) {
    .home:not(.narrow) {
      --row: 30px;
      --small-row: 24px;
    }
  }
  .searching {
    grid-template-columns: var(--sidebar) minmax(280px, 2fr) minmax(0, 3fr) auto;
  }
  .narrow {
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    grid-auto-rows: auto;
  }
  .folded {
    grid-template: minmax(0, 1fr) / minmax(0, 1fr) auto;
    grid-auto-rows: auto;
  }
  .folded .voice {
    grid-area: 2 / 1;
    width: 320px;
  }
  /* In landscape, the voice bar and tabs share a row. */
  @media (max-height: 480px) {
    .narrow {
      grid-template-columns: minmax(0, 1fr) minmax(0, 1fr);
    }
    .narrow > .middle,
    .narrow > .middle + :global(nav),
    .narrow > .voice:last-child {
      grid-column: 1 / -1;
    }
  }
  /* Children respond to this container's width, not the viewport's. */
  .middle {
    container: page / inline-size;
    position: relative;
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    min-height: 0;
  }
  /* Leave space for the sidebar toggle before the title. */
  .home:not(.narrow) .middle {
    --before-title: 32px;
  }
  .voice {
    padding: 6px 8px max(6px, env(safe-area-inset-bottom));
  }
</style>
