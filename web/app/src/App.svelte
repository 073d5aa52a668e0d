<script lang="ts">
  import { untrack } from "svelte";
  import { MediaQuery } from "svelte/reactivity";
  import CallOutcome from "./calls/CallOutcome.svelte";
  import IncomingCall from "./calls/IncomingCall.svelte";
  import OutgoingCall from "./calls/OutgoingCall.svelte";
  import type { Chunks } from "./chunks";
  import PendingConfirmation from "./dialogs/PendingConfirmation.svelte";
  import Ended from "./ended/Ended.svelte";
  import { preventFileNavigation } from "./files/transfer";
  import Lobby from "./lobby/Lobby.svelte";
  import { Playback, providePlayback } from "./recordings/playback.svelte";
  import type { App } from "./state/app.svelte";
  import { closePage, globalDialogs, pages } from "./state/app/global-dialogs.svelte";
  import { oidcResult } from "./state/app/oidc-result.svelte";
  import { followDraftOwner } from "./state/home/draft-owner.svelte";
  import { aboveKeyboard } from "./ui/above-keyboard";
  import ToastList from "./ui/ToastList.svelte";
  import LoadingScreen from "./ui/LoadingScreen.svelte";
  import { actionOf } from "./ui/shortcuts";
  import { guardStrayTyping } from "./ui/stray-typing";

  let { app, chunks }: { app: App; chunks: Chunks } = $props();
  // svelte-ignore state_referenced_locally -- there is one for the page's whole life
  const { calls, connection, home, navigation, page, rooms } = app;
  // svelte-ignore state_referenced_locally
  app.provide();
  followDraftOwner(page, home);
  providePlayback(new Playback());
  guardStrayTyping(() => page.toasts.show(page.language.t.moves.typingDropped));

  const { dialog, language, preferences, titles } = page;
  const route = $derived(navigation.place);
  const systemDark = new MediaQuery("prefers-color-scheme: dark");
  const theme = $derived(preferences.theme === "auto" ? (systemDark.current ? "dark" : "light") : preferences.theme);
  const title = $derived.by(() => {
    const { t } = language;
    const rings = calls.incoming[0];
    if (rings) return `${t.call.isCalling(page.labels.label(rings.from))} · Hubbub`;
    const invitation = connection.rings.find(({ to, adds }) => to.id === connection.user?.id && !adds);
    if (invitation) return `${t.call.isCalling(page.labels.label(invitation.from))} · Hubbub`;
    if (navigation.groupCall) return `${t.call.group} · Hubbub`;
    if (route.kind === "call") return `${t.call.with(page.labels.label(route.call.person))} · Hubbub`;
    const unread = home.open ? home.unread + home.toReview : (navigation.session?.chat.unread ?? 0);
    const room = home.open ? home.title : titles.of(route.kind === "ended" ? route.room : navigation.room);
    return `${unread > 0 ? `(${unread}) ` : ""}${room ? `${room} · ` : ""}Hubbub`;
  });

  const voice = $derived(chunks.voice.module);
  $effect(() => voice?.followDevices(page, () => navigation.session?.voice));
  const Home = $derived(chunks.home.module?.default);
  const GlobalDialogs = $derived(chunks.dialogs.module?.default);
  /** A room or call keeps its own view until the signed-in one is there, and if that fails to load. */
  const inHome = $derived(home.open && (Home !== undefined || !(route.kind === "room" || route.kind === "call")));
  $effect(() => {
    const signedIn = home.open || home.opening;
    const beyondLobby = signedIn || route.kind !== "lobby";
    if (signedIn) void chunks.home.load();
    if (beyondLobby || dialog.open || pages.open || calls.busy || preferences.reachable) void chunks.voice.load();
    if (beyondLobby || globalDialogs.open || oidcResult.outcome || location.pathname === "/join")
      void chunks.dialogs.load();
  });
  $effect(() => {
    if (!((dialog.open || pages.open) && chunks.voice.failed) && !(globalDialogs.open && chunks.dialogs.failed)) return;
    dialog.open = globalDialogs.open = null;
    closePage();
    untrack(() => page.toasts.show(language.t.app.loadFailed));
  });

  $effect.pre(() => {
    const root = document.documentElement;
    root.dataset["theme"] = theme;
    root.lang = language.locale;
    const paper = getComputedStyle(root).getPropertyValue("--paper");
    for (const meta of document.querySelectorAll<HTMLMetaElement>('meta[name="theme-color"]')) meta.content = paper;
  });
</script>

<svelte:head><title>{title}</title></svelte:head>
<svelte:window
  onpopstate={() => app.renewToken() || app.followAddress()}
  onhashchange={() => app.renewToken() || rooms.reloadOnNewToken()}
  onkeydown={(event) => app.onShortcut(actionOf(event))}
  ondragover={preventFileNavigation}
  ondrop={preventFileNavigation}
/>

<!-- Shown while the previous sign-in is verified. -->
{#snippet opening()}<LoadingScreen
    testid="opening"
    text={chunks.home.failed
      ? language.t.app.loadFailed
      : home.unreachable
        ? language.t.home.unreachable
        : language.t.home.opening}
  />{/snippet}

{#if inHome}
  {#if Home}<Home />{:else}{@render opening()}{/if}
{:else if route.kind === "call"}
  {#if voice}<div class="full" {@attach aboveKeyboard}>
      <voice.CallScreen current={route.call} />
    </div>{:else}{@render opening()}{/if}
{:else if home.opening && route.kind === "lobby"}
  {@render opening()}
{:else if route.kind === "returning"}
  {@const room = titles.of(route.room)}
  <LoadingScreen
    testid={room ? "returning" : "call-returning"}
    text={room ? language.t.room.returning(room) : language.t.call.returning}
  />
{:else if route.kind === "room"}
  {#if voice}
    <div class="full" {@attach aboveKeyboard}>
      {#key route.session}{#if route.session.roomInfo.settings?.textOnly}<voice.TextRoom />{:else}<voice.Room
          />{/if}{/key}
    </div>
  {/if}
{:else if route.kind === "ended"}
  <Ended reason={route.reason} room={route.room} to={route.to} />
{:else}
  <Lobby onready={() => void chunks.prefetch()} />
{/if}

{#if voice}
  <voice.Pages />
  {#if dialog.open === "shortcuts"}<voice.Shortcuts />
  {:else if dialog.open}<voice.DeviceDialog device={dialog.open} />{/if}
{/if}

{#if GlobalDialogs}<GlobalDialogs />{/if}

<PendingConfirmation />

{#if voice && !navigation.session?.transport.playbackBlocked && !calls.incoming[0]}
  <voice.SoundsBlocked expectsCalls={home.open || preferences.reachable} />
{/if}

{#if voice}<voice.MiniPlayer /><voice.Rings />{/if}

{#if calls.incoming[0]}
  {#key calls.incoming[0].id}<IncomingCall call={calls.incoming[0]} />{/key}
{:else if calls.outgoing && route.kind !== "call"}
  <OutgoingCall person={calls.outgoing.person} media={calls.outgoing.media} />
{/if}
{#if calls.outcomes.shown}<CallOutcome outcome={calls.outcomes.shown} />{/if}

<!-- A room renders its own toasts. -->
{#if route.kind !== "room" || (inHome && !home.inVoiceRoom)}<ToastList />{/if}

<style>
  /* Children respond to this container's width, not the viewport's. */
  .full {
    container: page / inline-size;
    height: 100dvh;
  }
</style>
