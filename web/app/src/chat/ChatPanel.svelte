<script lang="ts">
  import { usePage, usePeople, useRoomPart } from "../state/context";
  import Icon from "../ui/Icon.svelte";
  import { isGatewayUser } from "../text/gateway-user";
  import CallChatNotice from "./CallChatNotice.svelte";
  import Composer from "./Composer.svelte";
  import MessageLog from "./MessageLog.svelte";
  import PinsButton from "./PinsButton.svelte";
  import WriteGuard from "./WriteGuard.svelte";

  /** A room's chat, as a side panel or drawer. */
  let { onclose }: { onclose: () => void } = $props();
  const { language } = usePage();
  const people = usePeople();
  const roomInfo = $derived.by(useRoomPart("roomInfo"));
  const roster = $derived.by(useRoomPart("roster"));
  const permissions = $derived.by(useRoomPart("permissions"));
  const chat = $derived.by(useRoomPart("chat"));
  const t = $derived(language.t.chat);
  const others = $derived(
    roster.people.filter((person) => person.user !== roster.self.user && !isGatewayUser(person.user)),
  );
  const placeholder = $derived(
    roomInfo.inCall && !roomInfo.inGroupCall && others[0]
      ? language.t.home.write(people.label(others[0]))
      : t.placeholder,
  );
</script>

<aside data-testid="chat" aria-label={t.title}>
  <div>
    <header class="panel-head">
      <h2>{t.title}</h2>
      <PinsButton {chat} />
      <button type="button" class="icon-button" aria-label={t.close} title={t.close} onclick={onclose}>
        <Icon name="close" />
      </button>
    </header>
    {#if roomInfo.inCall}<CallChatNotice />{/if}
  </div>
  {#key chat.kept}
    <MessageLog {chat} room={chat} mayDelete={permissions.may("moderate_messages")}>
      {#snippet empty()}
        <Icon name="chat" size={34} />
        <p>{t.empty}</p>
        {#if !roomInfo.inCall}
          <p class="hint">{roomInfo.key === undefined ? t.emptyHint : language.t.encryption.chatHint}</p>
        {/if}
      {/snippet}
    </MessageLog>
  {/key}
  <WriteGuard {chat} hostsOnly={roomInfo.settings?.announcement && !permissions.may("chat") && !chat.target}>
    <Composer {chat} room={chat} {others} {placeholder} />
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
