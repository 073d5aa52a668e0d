<script lang="ts">
  import { useConnection, useHome, usePage } from "../state/context";

  /** Reports a lost connection in the views that do not have the banner of a room or call. */
  const connection = useConnection();
  const home = useHome();
  const { language } = usePage();

  let isReconnecting = $state(false);
  $effect(() => {
    const { client } = connection;
    const read = () => (isReconnecting = client?.state === "reconnecting");
    read();
    return client?.on("state", read);
  });
</script>

<div aria-live="polite">
  {#if isReconnecting || home.unreachable}
    <p data-testid="connection-notice">{language.t.banner.reconnecting}</p>
  {/if}
</div>

<style>
  /* An overlay below the title, to avoid layout shifts. */
  div {
    position: absolute;
    inset: 70px 16px auto;
    z-index: 3;
    display: flex;
    justify-content: center;
    pointer-events: none;
  }
  p {
    padding: 9px 18px;
    border-radius: 18px;
    background: var(--raised);
    box-shadow:
      inset 0 0 0 1px var(--ember),
      var(--shadow);
    font-size: 0.9375rem;
    font-weight: 500;
    pointer-events: auto;
  }
</style>
