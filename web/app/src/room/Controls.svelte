<script lang="ts">
  import { usePage, useRoomPart, useRooms } from "../state/context";
  import ControlBar from "./ControlBar.svelte";
  import ControlButton from "../ui/ControlButton.svelte";
  import VideoControls from "../video/VideoControls.svelte";
  import DevicesButton from "./DevicesButton.svelte";
  import MuteButton from "./MuteButton.svelte";
  import Soundboard from "./Soundboard.svelte";
  import { shortcutFor } from "../ui/shortcuts";

  interface Props {
    chatShown: boolean;
    onchat: () => void;
  }
  let { chatShown, onchat }: Props = $props();
  const { language } = usePage();
  const rooms = useRooms();
  const roster = $derived.by(useRoomPart("roster"));
  const ownActions = $derived.by(useRoomPart("ownActions"));
  const chat = $derived.by(useRoomPart("chat"));
  const voice = $derived.by(useRoomPart("voice"));
  const soundboard = $derived.by(useRoomPart("soundboard"));
  const captions = $derived.by(useRoomPart("captions"));
  const t = $derived(language.t.controls);
  const unread = $derived(chat.unread);
</script>

<ControlBar>
  <div class="voice">
    <MuteButton />
    <DevicesButton />
  </div>
  <VideoControls />
  {#if soundboard}<Soundboard board={soundboard} />{/if}
  {#if captions}
    <div class="captions">
      <ControlButton
        icon="captions"
        label={captions.enabled ? language.t.captions.turnOff : language.t.captions.turnOn}
        testid="captions-toggle"
        pressed={captions.enabled}
        onclick={() => captions.toggle()}
      />
    </div>
  {/if}
  <ControlButton
    icon="hand"
    label={roster.self.hand ? t.handDown : t.hand}
    testid="hand"
    shortcut={shortcutFor("hand")}
    pressed={roster.self.hand}
    onclick={() => ownActions.toggleHand()}
  />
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
    label={unread > 0 ? `${t.chat}, ${language.t.chat.unreadCount(unread)}` : t.chat}
    testid="chat-toggle"
    expanded={chatShown}
    onclick={onchat}
  >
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
