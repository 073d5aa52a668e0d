<script lang="ts">
  import { useNavigation, useOptionalRoomPart } from "../state/context";
  import type { Snippet } from "svelte";
  import ChatPanel from "../chat/ChatPanel.svelte";
  import type { CurrentCall } from "../state/room/navigation.svelte";
  import CallView from "./CallView.svelte";
  import GroupCallView from "./GroupCallView.svelte";

  interface Props {
    current: CurrentCall;
    chatShown?: boolean;
    /** The stored conversation of the two people. Without one, the call has a chat that ends with it. */
    conversation?: Snippet | undefined;
    /** The unread messages of `conversation`. */
    unread?: number | undefined;
    /** Returns to the room list on phones. */
    onback?: (() => void) | undefined;
    /** Opens the options of the call's group chat. */
    onoptions?: ((anchor: HTMLElement) => void) | undefined;
  }
  /** A call with its chat beside it, or below it on a phone. */
  let { current, chatShown = $bindable(false), conversation, unread = 0, onback, onoptions }: Props = $props();
  const chat = $derived.by(useOptionalRoomPart("chat"));
  const navigation = useNavigation();
  const toggle = $derived({
    shown: chatShown,
    unread: conversation ? unread : (chat?.unread ?? 0),
    toggle: () => (chatShown = !chatShown),
  });
</script>

<div class="screen" class:with-chat={chatShown && (conversation || chat)}>
  <div class="call">
    {#if navigation.groupCall}<GroupCallView {current} {onback} {onoptions} chat={toggle} />
    {:else}<CallView {current} {onback} chat={toggle} />{/if}
  </div>
  {#if chatShown}
    <div class="chat">
      {#if conversation}{@render conversation()}
      {:else if chat}<ChatPanel onclose={() => (chatShown = false)} />{/if}
    </div>
  {/if}
</div>

<style>
  .screen {
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    height: 100%;
    min-height: 0;
  }
  .call,
  .chat {
    position: relative;
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    min-height: 0;
  }
  .call {
    container: page / inline-size;
  }
  .chat {
    background: var(--surface);
    box-shadow: 0 0 0 1px var(--line);
  }
  /* A room's chat panel is a drawer on phones. Here it has a cell of its own. */
  .chat > :global(aside) {
    position: relative;
    inset: auto;
    margin: 0;
    border-radius: 0;
  }
  .with-chat {
    grid-template-columns: minmax(0, 1fr) minmax(300px, 32%);
  }
  @container page (max-width: 640px) {
    .with-chat {
      grid-template: minmax(0, 2fr) minmax(0, 3fr) / minmax(0, 1fr);
    }
  }
</style>
