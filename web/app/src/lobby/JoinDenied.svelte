<script lang="ts">
  import { usePage } from "../state/context";
  import { openSignIn } from "../state/app/global-dialogs.svelte";
  import type { KeyProblem } from "../state/room/navigation.svelte";
  import type { DenialReason } from "./pre-join.svelte";

  interface Props {
    refusal: DenialReason | KeyProblem;
    room: string;
    /** The server has accounts. */
    accounts: boolean;
  }
  /** Explains why the user cannot join the selected room. */
  let { refusal, room, accounts }: Props = $props();
  const { language } = usePage();
  const t = $derived(language.t);
  const temporary = $derived(refusal === "room_full" || refusal === "locked");
</script>

<section role="status" data-testid="lobby-refused" data-reason={refusal}>
  <h2>{t.ended[refusal].title}</h2>
  <p>
    {t.ended[refusal].text(room)}{#if temporary}{" "}{t.lobby.keepsLooking}{/if}
  </p>
  {#if refusal === "forbidden" && accounts}
    <button type="button" class="button" data-testid="refused-sign-in" onclick={openSignIn}>{t.account.signIn}</button>
  {/if}
</section>

<style>
  section {
    display: grid;
    gap: 4px;
    justify-items: start;
    padding: 14px 18px;
    border-radius: 18px;
    background: var(--ember-wash);
    line-height: 1.4;
  }
  h2 {
    font-size: 1.125rem;
  }
  .button {
    margin-top: 6px;
  }
</style>
