<script lang="ts">
  import type { Home } from "@hubbub/client";
  import { usePage } from "../state/context";
  import { openSignIn, openSignUp } from "../state/app/global-dialogs.svelte";

  interface Props {
    server: Home | undefined;
    /** The user's invitation is no longer valid. */
    invitationExpired: boolean;
  }
  /** The lobby of an invite-only server, for a user without an invitation. */
  let { server, invitationExpired }: Props = $props();
  const { language } = usePage();
  const t = $derived(language.t);
  const maySignUp = $derived(server?.registration === "open" || server?.registration === "approve");
</script>

<section data-testid="lobby-uninvited" data-ran-out={invitationExpired}>
  <h1>{invitationExpired ? t.lobby.ranOutTitle : t.lobby.title}</h1>
  <p>{invitationExpired ? t.lobby.ranOut : server ? t.lobby.signInOrOpen : t.lobby.uninvited}</p>
  {#if server}
    <div>
      <button type="button" class="button primary" data-testid="open-sign-in" onclick={openSignIn}>
        {t.account.signIn}
      </button>
      {#if maySignUp}<button type="button" class="button" data-testid="open-sign-up" onclick={openSignUp}>
          {t.account.signUp}
        </button>{/if}
    </div>
    <p class="small">{t.lobby.uninvited}</p>
  {/if}
</section>

<style>
  section {
    display: grid;
    gap: 12px;
    max-width: 440px;
  }
  h1 {
    font-size: clamp(2rem, 3.6vw, 2.75rem);
  }
  p {
    font-size: 1.0625rem;
    color: var(--ink-soft);
    text-wrap: pretty;
  }
  div {
    display: flex;
    flex-wrap: wrap;
    gap: 10px;
    margin-top: 8px;
  }
  .small {
    margin-top: 8px;
    font-size: 0.9375rem;
  }
  .button {
    flex: 1 1 160px;
    min-height: 54px;
    font-size: 1.0625rem;
  }
</style>
