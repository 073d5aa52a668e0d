<script lang="ts">
  import { usePage } from "../state/context";
  import type { Session } from "../state/room/session.svelte";
  import Icon from "../ui/Icon.svelte";
  import { isGatewayUser } from "../text/gateway-user";
  import Composer from "./Composer.svelte";
  import MessageLog from "./MessageLog.svelte";
  import PinsButton from "./PinsButton.svelte";
  import WriteGuard from "./WriteGuard.svelte";

  /** A room's chat, as a side panel or drawer. */
  let { session, onclose }: { session: Session; onclose: () => void } = $props();
  const { language } = usePage();
  const t = $derived(language.t.chat);
  const others = $derived(session.people.filter((person) => person.user !== session.self.user && !isGatewayUser(person.user)));
</script>

<aside data-testid="chat" aria-label={t.title}>
  <header class="panel-head">
    <h2>{t.title}</h2>
    <PinsButton chat={session.chat} />
    <button type="button" class="icon-button" aria-label={t.close} title={t.close} onclick={onclose}><Icon name="close" /></button>
  </header>
  {#key session.chat.kept}
    <MessageLog chat={session.chat} room={session.chat} mayDelete={session.mayModerate}>
      {#snippet empty()}
        <Icon name="chat" size={34} />
        <p>{t.empty}</p>
        <p class="hint">{session.key === undefined ? t.emptyHint : language.t.encryption.chatHint}</p>
      {/snippet}
    </MessageLog>
  {/key}
  <WriteGuard chat={session.chat} hostsOnly={session.settings?.announcement && !session.mayModerate && !session.chat.target}>
    <Composer chat={session.chat} room={session.chat} {others} placeholder={t.placeholder} />
  </WriteGuard>
</aside>

<style>
  aside {
    container: chat / inline-size;
    position: relative;
    display: grid;
    grid-template: auto minmax(0, 1fr) auto / minmax(0, 1fr);
    min-height: 0;
    background: var(--surface);
    box-shadow: inset 1px 0 0 var(--line);
  }
  p {
    font-weight: 600;
    color: var(--ink);
  }
  .hint {
    font-size: 0.9375rem;
    font-weight: 400;
    color: var(--ink-soft);
  }
  @container page (max-width: 759.9px) {
    aside {
      position: absolute;
      inset: 0 0 84px;
      z-index: 2;
      box-shadow: none;
      animation: come 0.22s var(--ease);
    }
    header {
      padding: 10px 10px 6px 18px;
    }
  }
  @container page (max-width: 520px) {
    aside {
      inset: 0 0 80px;
    }
  }
  @keyframes come {
    from {
      opacity: 0;
      transform: translateX(24px);
    }
  }
</style>
