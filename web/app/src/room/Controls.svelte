<script lang="ts">
  import { usePage, useRooms } from "../state/context";
  import type { Session } from "../state/room/session.svelte";
  import ControlBar from "./ControlBar.svelte";
  import ControlButton from "../ui/ControlButton.svelte";
  import VideoControls from "../video/VideoControls.svelte";
  import DevicesButton from "./DevicesButton.svelte";
  import MuteButton from "./MuteButton.svelte";
  import Soundboard from "./Soundboard.svelte";
  import { shortcutFor } from "../ui/shortcuts";

  interface Props {
    session: Session;
    chatShown: boolean;
    onchat: () => void;
  }
  let { session, chatShown, onchat }: Props = $props();
  const { language } = usePage();
  const rooms = useRooms();
  const t = $derived(language.t.controls);
  const unread = $derived(session.chat.unread);
</script>

<ControlBar {session}>
  <div class="voice">
    <MuteButton {session} />
    <DevicesButton {session} />
  </div>
  <VideoControls {session} />
  {#if session.soundboard}<Soundboard {session} board={session.soundboard} />{/if}
  {#if session.captions}
    {@const { captions } = session}
    <div class="captions">
      <ControlButton icon="captions" label={captions.enabled ? language.t.captions.turnOff : language.t.captions.turnOn} testid="captions-toggle" pressed={captions.enabled} onclick={() => captions.toggle()} />
    </div>
  {/if}
  <ControlButton icon="hand" label={session.self.hand ? t.handDown : t.hand} testid="hand" shortcut={shortcutFor("hand")} pressed={session.self.hand} onclick={() => session.toggleHand()} />
  <ControlButton
    icon={session.voice.deafened ? "headphones-off" : "headphones"}
    label={session.voice.deafened ? t.undeafen : t.deafen}
    testid="deafen"
    shortcut={shortcutFor("deafen")}
    pressed={session.voice.deafened}
    onclick={() => session.voice.toggleDeafened()}
  />
  <ControlButton icon="chat" label={unread > 0 ? `${t.chat}, ${language.t.chat.unreadCount(unread)}` : t.chat} testid="chat-toggle" expanded={chatShown} onclick={onchat}>
    {#if unread > 0}<span class="tally unread" data-testid="chat-unread">{unread > 99 ? "99+" : unread}</span>{/if}
  </ControlButton>
  <ControlButton icon="leave" label={t.leave} testid="leave" tone="leave" onclick={() => rooms.requestLeave()} />
</ControlBar>

<style>
  .voice {
    display: flex;
    margin-right: 4px;
  }
  .captions {
    display: flex;
  }
  .unread {
    position: absolute;
    top: 3px;
    right: 2px;
  }
  @container page (max-width: 520px) {
    .voice {
      margin-right: 0;
    }
    /* The bar is full, so this button goes above it, beside the active speakers. */
    .captions {
      position: absolute;
      right: 8px;
      bottom: calc(100% - 4px);
      border-radius: 999px;
      background: var(--surface);
      box-shadow: inset 0 0 0 1px var(--line);
    }
    .captions > :global(button) {
      height: 38px;
    }
  }
</style>
