<script lang="ts">
  import type { Account, Home, HubbubError, Invited } from "@hubbub/client";
  import { onMount } from "svelte";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { openSignIn } from "../state/app/global-dialogs.svelte";
  import { useConnection, useHome, usePage, useRooms } from "../state/context";
  import { pathOfRoom } from "../text/room-name";
  import { focusFirst } from "../ui/first-focus";
  import Doorway from "../ui/Doorway.svelte";
  import FormError from "../ui/FormError.svelte";
  import OidcButton from "./OidcButton.svelte";
  import { authClient } from "./auth";
  import ServerSettings from "./ServerSettings.svelte";
  import NewAccount from "./NewAccount.svelte";
  import NewPassword from "./NewPassword.svelte";

  /** The landing page of owner setup, invitation and password reset links. With `isInRoom`, the user stays there. */
  let { secret, isInRoom, onclose }: { secret: string; isInRoom: boolean; onclose: () => void } = $props();
  const page = usePage();
  const home = useHome();
  const rooms = useRooms();
  const connection = useConnection();
  const { language } = page;
  const t = $derived(language.t.account.link);

  let invited = $state.raw<Invited>();
  let server = $state.raw<Home | null>(null);
  let step = $state<"reading" | "asking" | "gone" | "away" | "naming" | "waiting">("reading");
  let name = $state("");
  let heading = $state<HTMLElement>();
  /** A signed-in user needs no new account. */
  const inside = $derived(step === "asking" && invited?.kind === "invite" && home.account !== undefined);
  /** The link's rooms that a signed-in user cannot enter yet. */
  const newRooms = $derived(invited?.rooms.filter((room) => !home.rooms.has(room)) ?? []);
  const attempt = new FormRequest(() => language.t.account.problem);
  const words = $derived.by((): { title: string; text: string } => {
    if (step === "gone") return { title: t.goneTitle, text: t.goneText };
    if (step === "away") return { title: t.awayTitle, text: language.t.account.problem.unreachable };
    if (step === "naming") return { title: t.nameTitle, text: t.nameText };
    if (step === "waiting")
      return { title: language.t.account.up.waitingTitle, text: language.t.account.up.waitingText };
    if (!invited) return { title: t.reading, text: "" };
    if (inside) {
      const adds = t.addsRooms(language.list(newRooms));
      return { title: t.alreadyTitle(home.account!.name), text: newRooms.length > 0 ? adds : t.alreadyText };
    }
    if (invited.kind === "owner") return { title: t.ownerTitle, text: t.ownerText };
    if (invited.kind === "reset") return { title: t.resetTitle, text: t.resetText(invited.login ?? "") };
    const { length } = invited.rooms;
    const opens = length > 0 ? ` ${t.inviteRooms(language.list([...invited.rooms]), length)}` : "";
    return { title: t.inviteTitle(invited.server), text: t.inviteText + opens };
  });

  onMount(load);

  async function load() {
    step = "reading";
    try {
      const { accounts } = authClient({ page, connection });
      [invited, server] = await Promise.all([accounts.invited(secret), accounts.home()]);
      step = "asking";
    } catch (error) {
      step = (error as HubbubError).reason === "not_found" ? "gone" : "away";
    }
  }

  // Focus the first field on each step. The live region announces the heading.
  $effect(() => {
    void words.title;
    if (heading) focusFirst(heading.closest("dialog")!, heading);
  });

  /** Removes the secret from the URL and continues to the link's destination. */
  function proceed() {
    if (isInRoom) return onclose();
    history.replaceState(null, "", pathOfRoom(home.open ? (invited?.rooms[0] ?? "") : ""));
    if (home.open) home.syncFromUrl();
    else if (invited?.rooms[0]) rooms.name = invited.rooms[0];
    onclose();
  }

  function entered(account: Account) {
    if (account.role === "owner" && invited?.kind === "owner") step = "naming";
    else if (account.state === "waiting") step = "waiting";
    else proceed();
  }

  async function joinRooms() {
    const accept = async () => {
      const added = await connection.client!.lastingRooms.acceptLink(secret);
      if (added.length === 0) page.toasts.show(t.notAdded);
    };
    if (await attempt.run(accept, { not_found: t.goneText })) proceed();
  }

  function signIn() {
    if (!invited?.rooms.length) proceed(); // otherwise the link still has rooms to give
    openSignIn();
  }

  // A native modal dialog makes the page behind it inert. Escape is disabled because it would lose the link.
  function open(dialog: HTMLDialogElement) {
    dialog.showModal();
    return () => dialog.close();
  }
</script>

<dialog
  class="whole"
  {@attach open}
  aria-labelledby="join-title"
  data-testid="join-page"
  data-kind={invited?.kind}
  data-step={inside ? "inside" : step}
  oncancel={(event) => event.preventDefault()}
  onkeydown={(event) => event.key === "Escape" && event.preventDefault()}
>
  <div class="page">
    <div class="doorway"><Doorway {name} dark={step === "gone" || step === "away"} /></div>
    <div class="words">
      <div aria-live="polite">
        <h1 id="join-title" tabindex="-1" bind:this={heading}>{words.title}</h1>
        <p class="text">{words.text}</p>
      </div>
      {#if step === "naming"}
        <ServerSettings onnamed={proceed} />
      {:else if inside && newRooms.length > 0}
        <FormError text={attempt.problem} />
        <button
          type="button"
          class="button primary"
          data-testid="join-rooms"
          disabled={attempt.busy}
          onclick={joinRooms}
        >
          {t.accept}
        </button>
      {:else if inside || step === "gone"}
        <button type="button" class="button primary" data-testid="join-go-on" onclick={proceed}>{t.goIn}</button>
      {:else if step === "waiting"}
        <button type="button" class="button primary" onclick={proceed}>{language.t.account.up.understood}</button>
      {:else if step === "away"}
        <button type="button" class="button primary" onclick={load}>{language.t.app.retry}</button>
      {:else if invited?.kind === "reset"}
        <NewPassword {secret} login={invited.login ?? ""} grants={invited.grants ?? []} onentered={entered} />
      {:else if invited}
        {#if server?.provider}
          <OidcButton provider={server.provider} by={{ link: secret, to: pathOfRoom(invited.rooms[0] ?? "") }} />
          <p class="other or">{language.t.provider.or}</p>
        {/if}
        <NewAccount link={secret} onname={(written) => (name = written)} onentered={entered} />
        {#if invited.kind === "invite"}
          <p class="other">
            {language.t.account.in.haveOne}
            <button type="button" data-testid="join-sign-in" onclick={signIn}>{language.t.account.signIn}</button>
          </p>
        {/if}
      {/if}
      {#if step !== "naming" && step !== "gone" && step !== "waiting" && (!inside || newRooms.length > 0)}
        <button type="button" class="button quiet" data-testid="join-not-now" onclick={proceed}>{t.notNow}</button>
      {/if}
    </div>
  </div>
</dialog>

<style>
  dialog {
    background: var(--paper);
    color: var(--ink);
    overflow: auto;
    /* Keeps a focused field clear of a sticky button. */
    scroll-padding-bottom: 96px;
  }
  .page {
    display: grid;
    grid-template: 1fr / minmax(0, 1.05fr) minmax(0, 1fr);
    max-width: 1180px;
    min-height: 100%;
    margin: 0 auto;
    padding: 0 32px;
  }
  .doorway {
    position: sticky;
    top: calc(100dvh - min(74vh, 620px));
    align-self: start;
    height: min(74vh, 620px);
    padding-right: 40px;
  }
  .words {
    align-self: center;
    justify-self: center;
    width: 100%;
    max-width: 440px;
    padding: 40px 0;
  }
  h1 {
    font-size: clamp(2rem, 4vw, 2.75rem);
    overflow-wrap: anywhere;
    outline: 0;
  }
  .text {
    margin: 10px 0 26px;
    font-size: 1.0625rem;
    color: var(--ink-soft);
    text-wrap: pretty;
  }
  .words > .button {
    width: 100%;
    min-height: 50px;
  }
  .words > .quiet {
    margin-top: 8px;
  }
  .other {
    margin-top: 16px;
    font-size: 0.9375rem;
    color: var(--ink-soft);
    text-align: center;
  }
  .or {
    margin: 12px 0;
  }
  .other button {
    min-height: 32px;
    padding: 0 4px;
    font-weight: 600;
    color: var(--ember);
    text-decoration: underline;
    text-underline-offset: 0.2em;
  }
  @media (max-width: 820px) {
    .page {
      grid-template: auto 1fr / minmax(0, 1fr);
      padding: 0 20px;
    }
    .doorway {
      position: static;
      height: 118px;
      margin-top: 24px;
      padding: 0;
    }
    .words {
      align-self: start;
      padding: 18px 0 28px;
    }
    h1 {
      font-size: 1.9rem;
    }
    .text {
      margin: 6px 0 20px;
      font-size: 1rem;
    }
  }
</style>
