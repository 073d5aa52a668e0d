<script lang="ts">
  import { untrack } from "svelte";
  import ConnectionTest from "../dialogs/ConnectionTest.svelte";
  import { useConnection, useHome, useNavigation, usePage } from "../state/context";
  import { closeGlobalDialog, globalDialogs, openSignIn, pages } from "../state/app/global-dialogs.svelte";
  import BanDialog from "../moderation/BanDialog.svelte";
  import ReportDialog from "../moderation/ReportDialog.svelte";
  import TimeoutDialog from "../moderation/TimeoutDialog.svelte";
  import InviteCard from "../room-settings/InviteCard.svelte";
  import NewRoom from "../room-settings/NewRoom.svelte";
  import OrganizeRooms from "../room-settings/OrganizeRooms.svelte";
  import JoinPage from "./JoinPage.svelte";
  import { SignUpOffer } from "./sign-up-offer.svelte";
  import PersonCard from "./PersonCard.svelte";
  import { signedIn } from "../state/app/signed-in";
  import { oidcResult } from "../state/app/oidc-result.svelte";
  import { secretIn } from "./secret";
  import SignIn from "./SignIn.svelte";

  /** Renders the global dialogs and the page for account links. */
  let secret = $state(secretIn(location));
  const dialog = $derived(globalDialogs.open);
  const page = usePage();
  const { language, toasts } = page;
  const home = useHome();
  const navigation = useNavigation();
  const connection = useConnection();
  const signUpOffer = new SignUpOffer(page, connection, home, navigation);
  $effect(() => void (globalDialogs.offer = signUpOffer.shown && !secret ? () => signUpOffer.dismiss() : null));
  /** Whether `secret` is from a link in a room, and not from the page's URL. */
  let isInRoom = $state(false);

  function follow() {
    secret = secretIn(location);
    isInRoom = false;
  }

  /** Only this tab is connected as the guest. An account from a new tab would lack their rooms and messages. */
  function openAccountLinkHere(event: MouseEvent) {
    const link = event.target instanceof Element ? event.target.closest("a") : null;
    const linked = link?.origin === location.origin ? secretIn(link) : "";
    const wantsNewTab = event.ctrlKey || event.metaKey || event.shiftKey || event.altKey;
    const isGuestInRoom = !home.account && page.claims?.name === undefined && navigation.place.kind === "room";
    const isEmbedded = window.parent !== window;
    if (linked === "" || wantsNewTab || !isGuestInRoom || isEmbedded) return;
    event.preventDefault();
    secret = linked;
    isInRoom = true;
  }

  // Another device or a moderator can sign the user out mid-room, which needs a different message than an expired
  // invitation.
  let wasSignedIn = false;
  $effect.pre(() => {
    const signedIn = home.account !== undefined;
    untrack(() => {
      if (wasSignedIn && !signedIn && pages.open?.kind !== "user") signedOut();
    });
    wasSignedIn = signedIn;
  });

  // Back from the OIDC provider. If nobody is signed in, the sign-in form shows the result.
  if (oidcResult.outcome === "done") oidcResult.outcome = null;
  else if (oidcResult.outcome && signedIn.expected) {
    toasts.show(language.t.provider.came[oidcResult.outcome]);
    oidcResult.outcome = null;
  } else if (oidcResult.outcome && !secretIn(location)) openSignIn();

  function signedOut() {
    const { place } = navigation;
    if (place.kind === "ended" && ["unauthorized", "revoked"].includes(place.reason)) navigation.go({ kind: "lobby" });
    const { own } = language.t.account;
    toasts.show(connection.banned ? own.banned : own.signedOutElsewhere);
  }
</script>

<svelte:window onhashchange={follow} onpopstate={follow} onclick={openAccountLinkHere} />

{#if secret && dialog?.kind !== "sign-in"}
  {#key secret}<JoinPage {secret} {isInRoom} onclose={() => (secret = "")} />{/key}
{:else if dialog?.kind === "sign-in"}<SignIn signUp={dialog.signUp === true} onclose={closeGlobalDialog} />
{:else if dialog?.kind === "person"}{#key dialog}<PersonCard person={dialog.person} anchor={dialog.anchor} />{/key}
{:else if dialog?.kind === "invite"}{#key dialog}<InviteCard room={dialog.room} anchor={dialog.anchor} />{/key}
{:else if dialog?.kind === "connection"}<ConnectionTest onclose={closeGlobalDialog} />
{:else if dialog?.kind === "timeout"}{#key dialog}<TimeoutDialog
      person={dialog.person}
      onclose={closeGlobalDialog}
    />{/key}
{:else if dialog?.kind === "ban"}
  {#key dialog}<BanDialog
      users={[dialog.person]}
      room={dialog.room}
      preferred={dialog.scope}
      onclose={closeGlobalDialog}
    />{/key}
{:else if dialog?.kind === "report"}
  {#key dialog}<ReportDialog
      person={dialog.person}
      subject={dialog.subject}
      text={dialog.text}
      onclose={closeGlobalDialog}
    />{/key}
{:else if dialog?.kind === "organize"}<OrganizeRooms onclose={closeGlobalDialog} />
{:else if dialog?.kind === "new-room"}<NewRoom category={dialog.category} onclose={closeGlobalDialog} />
{/if}
