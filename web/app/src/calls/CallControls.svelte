<script lang="ts">
  import DevicesButton from "../room/DevicesButton.svelte";
  import MuteButton from "../room/MuteButton.svelte";
  import { useCalls, useOptionalRoomPart, usePage } from "../state/context";
  import ControlBar from "../room/ControlBar.svelte";
  import ControlButton from "../ui/ControlButton.svelte";
  import { shortcutFor } from "../ui/shortcuts";
  import VideoControls from "../video/VideoControls.svelte";

  interface Props {
    chat: { readonly shown: boolean; readonly unread: number; readonly toggle: () => void };
  }
  let { chat }: Props = $props();
  const { language } = usePage();
  const calls = useCalls();
  const voice = $derived.by(useOptionalRoomPart("voice"));
  const t = $derived(language.t.controls);
</script>

<ControlBar>
  {#if voice}
    <div class="voice">
      <MuteButton />
      <DevicesButton />
    </div>
    <VideoControls flip />
    <ControlButton
      icon={voice.deafened ? "headphones-off" : "headphones"}
      label={voice.deafened ? t.undeafen : t.deafen}
      testid="deafen"
      shortcut={shortcutFor("deafen")}
      pressed={voice.deafened}
      onclick={() => voice.toggleDeafened()}
    />
    <ControlButton
      icon="chat"
      label={chat.unread > 0 ? `${t.chat}, ${language.t.chat.unreadCount(chat.unread)}` : t.chat}
      testid="chat-toggle"
      expanded={chat.shown}
      onclick={chat.toggle}
    >
      {#if chat.unread > 0}<span class="tally" data-testid="chat-unread">
          {chat.unread > 99 ? "99+" : chat.unread}
        </span>{/if}
    </ControlButton>
  {/if}
  <ControlButton
    icon="phone-off"
    label={language.t.call.hangUp}
    testid="hang-up"
    tone="hang-up"
    onclick={() => calls.hangUp()}
  />
</ControlBar>

<style>
  .voice {
    display: flex;
  }
  .tally {
    position: absolute;
    top: 3px;
    right: 2px;
  }
</style>
