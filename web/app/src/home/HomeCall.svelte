<script lang="ts">
  import CallScreen from "../calls/CallScreen.svelte";
  import CallChatNotice from "../chat/CallChatNotice.svelte";
  import { useConnection, useHome, usePage, usePeople } from "../state/context";
  import type { CurrentCall } from "../state/room/navigation.svelte";
  import Icon from "../ui/Icon.svelte";
  import ChatPane from "./ChatPane.svelte";
  import ConversationMenu from "./ConversationMenu.svelte";

  /** A call in the signed-in view, with the conversation of its two people or its group chat. */
  let { current, onback }: { current: CurrentCall; onback?: (() => void) | undefined } = $props();
  const { language } = usePage();
  const people = usePeople();
  const home = useHome();
  const connection = useConnection();
  const t = $derived(language.t);
  const stored = $derived(home.conversations.find(({ id }) => id === home.callConversation));
  const name = $derived(current.group && stored ? home.nameOf(stored) : people.label(current.person));
  const groupChat = $derived(stored?.kind === "group" ? stored : undefined);
  let menu = $state<HTMLElement | null>(null);
  // The record of a call is no news to those who are in it.
  $effect(() => {
    const { id, unread, latest } = groupChat ?? {};
    if (id && unread === 1 && latest?.call) connection.client?.conversations.read(id, latest.seq);
  });
</script>

{#snippet conversation()}
  <aside aria-label={t.chat.title} data-testid="chat">
    <header class="panel-head">
      <h2>{t.chat.title}</h2>
      <button
        type="button"
        class="icon-button"
        aria-label={t.chat.close}
        title={t.chat.close}
        onclick={() => (home.callChat = false)}
      >
        <Icon name="close" />
      </button>
    </header>
    <CallChatNotice />
    {#if connection.client && stored}
      {#key connection.generation}
        <ChatPane
          client={connection.client}
          id={stored.id}
          people={() => (current.group ? stored.people : [current.person])}
          placeholder={t.home.write(name)}
        >
          {#snippet empty()}<p>{t.home.emptyConversation(name)}</p>{/snippet}
        </ChatPane>
      {/key}
    {/if}
  </aside>
{/snippet}

<CallScreen
  {current}
  bind:chatShown={home.callChat}
  conversation={stored && conversation}
  unread={stored?.unread}
  {onback}
  onoptions={groupChat && ((anchor) => (menu = anchor))}
/>

{#if menu && groupChat}<ConversationMenu conversation={groupChat} anchor={menu} onclose={() => (menu = null)} />{/if}

<style>
  aside {
    container: page / inline-size;
    display: grid;
    grid-template: auto auto minmax(0, 1fr) / minmax(0, 1fr);
    min-height: 0;
  }
</style>
