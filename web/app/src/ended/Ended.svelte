<script lang="ts">
  import Doorway from "../ui/Doorway.svelte";
  import { useConnection, usePage, useRooms } from "../state/context";
  import { globalDialogs, openConnectionTest, openSignIn } from "../state/app/global-dialogs.svelte";
  import { describeEnd } from "../state/room/describe-end";
  import type { End, EndReason } from "../state/room/navigation.svelte";

  let { reason, room, to }: End = $props();
  const page = usePage();
  const { language, titles } = page;
  const connection = useConnection();
  const rooms = useRooms();
  const t = $derived(language.t.ended);
  /** Only the site that issued the token can help. */
  const expired = $derived(reason === "unauthorized" && (page.tokenExpired || page.claims?.name !== undefined));
  const words = $derived(t[expired ? "expired" : reason]);

  type Step = "join" | "home" | "sign-in";
  const steps: Record<EndReason, Step> = {
    left: "join",
    removed: "join",
    room_closed: "join",
    replaced: "join",
    room_full: "join",
    locked: "join",
    flooding: "join",
    idle: "join",
    unavailable: "join",
    error: "join",
    key_required: "home",
    wrong_key: "home",
    key_changed: "home",
    encryption_off: "home",
    not_encrypted: "home",
    cannot_encrypt: "home",
    banned: "home",
    forbidden: "home",
    unauthorized: "sign-in",
    revoked: "sign-in",
  };
  const step = $derived(steps[reason]);
  const label = $derived(
    rooms.joining
      ? language.t.lobby.joining
      : step === "home"
        ? t.otherRoom
        : step === "sign-in"
          ? language.t.account.signIn
          : reason === "replaced" && to === undefined
            ? t.useHere
            : reason === "room_full" || reason === "locked" || reason === "unavailable"
              ? t.tryAgain
              : t.rejoin,
  );

  let heading: HTMLElement;
  $effect(() => heading.focus());

  // Discard a rejected access token, which would block all other rooms too.
  $effect(() => {
    if (step !== "sign-in" || !page.claims) return;
    page.discardToken();
    connection.close();
  });

  async function go() {
    if (step === "home") rooms.goHome();
    else if (step === "sign-in") openSignIn();
    else await rooms.rejoin(room);
  }
</script>

<main data-testid="ended" data-reason={reason}>
  <div class="doorway"><Doorway dark /></div>
  <h1 tabindex="-1" bind:this={heading}>{words.title}</h1>
  <p>{expired ? words.text(titles.of(room)) : describeEnd(page, { reason, room, to })}</p>
  <div class="actions">
    {#if !expired}
      <button type="button" class="button primary" data-testid="ended-primary" onclick={go} disabled={rooms.joining}>
        {label}
      </button>
    {/if}
    {#if reason === "unavailable"}
      <button type="button" class="button" data-testid="test-connection" onclick={openConnectionTest}>
        {t.testConnection}
      </button>
    {/if}
    {#if step !== "home"}
      <button type="button" class="button quiet" data-testid="ended-secondary" onclick={() => rooms.goHome()}>
        {t.otherRoom}
      </button>
    {/if}
    {#if reason === "forbidden"}
      <button type="button" class="button" data-testid="ended-sign-in" onclick={openSignIn}>
        {language.t.account.signIn}
      </button>
    {/if}
  </div>
  {#if globalDialogs.offer}
    {@const ondecline = globalDialogs.offer}
    {#await import("../account/GuestOffer.svelte") then { default: GuestOffer }}
      <GuestOffer {ondecline} />
    {:catch}
      <!-- auto-reload reports it -->
    {/await}
  {/if}
</main>

<style>
  main {
    display: grid;
    justify-items: center;
    align-content: center;
    gap: 10px;
    min-height: 100dvh;
    padding: 24px 20px 40px;
    text-align: center;
  }
  .doorway {
    width: min(240px, 56vw);
    margin-bottom: 18px;
    border-bottom: 2px solid var(--line);
  }
  h1 {
    font-size: clamp(1.9rem, 6vw, 2.75rem);
    outline: 0;
  }
  p {
    max-width: 32em;
    font-size: 1.0625rem;
    color: var(--ink-soft);
    overflow-wrap: anywhere;
    text-wrap: balance;
  }
  .actions {
    display: flex;
    flex-wrap: wrap;
    justify-content: center;
    gap: 10px;
    margin-top: 16px;
  }
</style>
