<script lang="ts">
  import { MediaQuery } from "svelte/reactivity";
  import CallOutcome from "./calls/CallOutcome.svelte";
  import CallScreen from "./calls/CallScreen.svelte";
  import IncomingCall from "./calls/IncomingCall.svelte";
  import OutgoingCall from "./calls/OutgoingCall.svelte";
  import DeviceDialog from "./dialogs/DeviceDialog.svelte";
  import PendingConfirmation from "./dialogs/PendingConfirmation.svelte";
  import Settings from "./dialogs/Settings.svelte";
  import Shortcuts from "./dialogs/Shortcuts.svelte";
  import Ended from "./ended/Ended.svelte";
  import { preventFileNavigation } from "./files/transfer";
  import Lobby from "./lobby/Lobby.svelte";
  import MiniPlayer from "./recordings/MiniPlayer.svelte";
  import { Playback, providePlayback } from "./recordings/playback.svelte";
  import Room from "./room/Room.svelte";
  import TextRoom from "./room/TextRoom.svelte";
  import type { App } from "./state/app.svelte";
  import ToastList from "./ui/ToastList.svelte";
  import LoadingScreen from "./ui/LoadingScreen.svelte";

  let { app }: { app: App } = $props();
  // Account features load lazily, so that guests get the room first.
  // svelte-ignore state_referenced_locally -- `app` never changes
  // svelte-ignore state_referenced_locally -- there is one for the page's whole life
  const { calls, home, navigation, page, rooms } = app;
  // svelte-ignore state_referenced_locally
  app.provide();
  providePlayback(new Playback());

  const { dialog, language, preferences, titles } = page;
  const route = $derived(navigation.place);
  const systemDark = new MediaQuery("prefers-color-scheme: dark");
  const theme = $derived(preferences.theme === "auto" ? (systemDark.current ? "dark" : "light") : preferences.theme);
  const title = $derived.by(() => {
    const { t } = language;
    const rings = calls.incoming[0];
    if (rings) return `${t.call.isCalling(rings.from.name)} · Hubbub`;
    if (route.kind === "call") return `${t.call.with(route.call.person.name)} · Hubbub`;
    const unread = home.open ? home.unread : (navigation.session?.chat.unread ?? 0);
    const room = home.open ? home.title : titles.of(route.kind === "ended" ? route.room : navigation.room);
    return `${unread > 0 ? `(${unread}) ` : ""}${room ? `${room} · ` : ""}Hubbub`;
  });

  function onpopstate() {
    page.keys.readUrl(location);
    if (home.open) home.syncFromUrl();
    else rooms.syncFromUrl();
  }

  $effect.pre(() => {
    const root = document.documentElement;
    root.dataset["theme"] = theme;
    root.lang = language.locale;
    const paper = getComputedStyle(root).getPropertyValue("--paper");
    for (const meta of document.querySelectorAll<HTMLMetaElement>('meta[name="theme-color"]')) meta.content = paper;
  });
</script>

<svelte:head><title>{title}</title></svelte:head>
<svelte:window {onpopstate} onhashchange={() => rooms.reloadOnNewToken()} ondragover={preventFileNavigation} ondrop={preventFileNavigation} />

<!-- Shown while the previous sign-in is verified. -->
{#snippet opening()}<LoadingScreen testid="opening" text={home.unreachable ? language.t.home.unreachable : language.t.home.opening} />{/snippet}

{#if route.kind === "call" && !home.open}
  <div class="full"><CallScreen current={route.call} session={route.session} /></div>
{:else if home.open}
  {#await import("./home/Home.svelte")}{@render opening()}{:then { default: Home }}<Home />{:catch}{@render opening()}{/await}
{:else if home.opening && route.kind === "lobby"}
  {@render opening()}
{:else if route.kind === "returning"}
  {@const room = titles.of(route.room)}
  <LoadingScreen testid={room ? "returning" : "call-returning"} text={room ? language.t.room.returning(room) : language.t.call.returning} />
{:else if route.kind === "room"}
  <div class="full">{#key route.session}{#if route.session.settings?.textOnly}<TextRoom session={route.session} />{:else}<Room session={route.session} />{/if}{/key}</div>
{:else if route.kind === "ended"}
  <Ended reason={route.reason} room={route.room} />
{:else}
  <Lobby />
{/if}

{#if dialog.open === "settings"}<Settings />
{:else if dialog.open === "shortcuts"}<Shortcuts />
{:else if dialog.open}<DeviceDialog device={dialog.open} />{/if}

{#await import("./account/GlobalDialogs.svelte") then { default: GlobalDialogs }}<GlobalDialogs />{/await}

<PendingConfirmation />

<MiniPlayer />

{#if calls.incoming[0]}
  {#key calls.incoming[0].id}<IncomingCall call={calls.incoming[0]} />{/key}
{:else if calls.outgoing && route.kind !== "call"}
  <OutgoingCall person={calls.outgoing.person} media={calls.outgoing.media} />
{/if}
{#if calls.outcome}<CallOutcome outcome={calls.outcome} />{/if}

<!-- A room renders its own toasts. -->
{#if route.kind !== "room" || (home.open && !home.inVoiceRoom)}<ToastList />{/if}

<style>
  /* Children respond to this container's width, not the viewport's. */
  .full {
    container: page / inline-size;
    height: 100dvh;
  }
</style>
