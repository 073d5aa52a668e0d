<script lang="ts">
  import type { Participant } from "@hubbub/client";
  import { openSettings } from "../state/app/global-dialogs.svelte";
  import { ringWords } from "../i18n/ring-words";
  import { useConnection, useHome, useNavigation, useOptionalRoomPart, usePage, usePeople } from "../state/context";
  import type { CurrentCall } from "../state/room/navigation.svelte";
  import EncryptionBadge from "../room/EncryptionBadge.svelte";
  import PersonMenu from "../room/PersonMenu.svelte";
  import ChatButton, { type ChatToggle } from "../room/ChatButton.svelte";
  import { shortcutFor } from "../ui/shortcuts";
  import Icon, { type IconName } from "../ui/Icon.svelte";
  import TopBar from "../ui/TopBar.svelte";
  import type { FullScreen } from "../video/fullscreen.svelte";
  import AddPeople from "../ringing/AddPeople.svelte";
  import ConnectionButton from "./ConnectionButton.svelte";
  import { groupChatName } from "./group-chat-name";
  import { duration } from "../text/duration";

  interface Props {
    current: CurrentCall;
    chat: ChatToggle;
    other: Participant | undefined;
    /** Whether a video fills the stage. */
    hasVideo: boolean;
    fullScreen: FullScreen;
    onback?: (() => void) | undefined;
    onoptions?: ((anchor: HTMLElement) => void) | undefined;
  }
  let { current, chat, other, hasVideo, fullScreen, onback, onoptions }: Props = $props();
  const { language } = usePage();
  const users = usePeople();
  const video = $derived.by(useOptionalRoomPart("video"));
  const connection = useConnection();
  const navigation = useNavigation();
  const home = useHome();
  const t = $derived(language.t);
  const isGroup = $derived(navigation.groupCall !== undefined);
  const title = $derived.by(() => {
    if (!isGroup) return users.label(current.person);
    return groupChatName(home, current.group?.conversation) ?? t.call.group;
  });
  const mayAdd = $derived(video !== undefined && connection.client?.rings !== undefined && connection.may("call"));
  const isVideoCall = $derived(current.media === "video" || hasVideo || Boolean(video?.camera));

  let now = $state(Date.now());
  $effect(() => {
    // Wakes only when the displayed second changes.
    const timer = setTimeout(() => (now = Math.max(Date.now(), now + 1)), 1000 - ((now - current.since) % 1000));
    return () => clearTimeout(timer);
  });
  let anchor = $state<HTMLElement | null>(null);
  let adding = $state<HTMLElement | null>(null);
</script>

{#snippet tool(
  testid: string,
  icon: IconName,
  label: string,
  key: string,
  onclick: (event: MouseEvent & { currentTarget: HTMLElement }) => void,
)}
  <button
    type="button"
    class="icon-button"
    class:over={hasVideo}
    data-testid={testid}
    title={key ? `${label} (${key})` : label}
    aria-label={label}
    {onclick}
  >
    <Icon name={icon} />
  </button>
{/snippet}

<TopBar {title} over={hasVideo}>
  {#snippet mark()}{#if onback}{@render tool("back", "back", t.home.back, "", onback)}{/if}{/snippet}
  {#snippet line()}
    <div class="facts">
      <span class="kind">{isVideoCall ? t.call.video : t.call.audio}</span>
      <span class="time" role="timer" aria-label={t.call.lasted} data-testid="call-duration">
        {duration(now - current.since)}
      </span>
      {#if video}<EncryptionBadge /><ConnectionButton />{/if}
    </div>
  {/snippet}
  {#snippet tools()}
    {#if other && (hasVideo || other.camera || other.screen)}{@render tool(
        "call-volume",
        "speaker",
        t.video.options(users.label(current.person)),
        "",
        (event) => (anchor = event.currentTarget),
      )}{/if}
    {#if mayAdd}
      {@render tool(
        "call-add",
        "invite",
        ringWords(language.locale).add,
        "",
        (event) => (adding = event.currentTarget),
      )}
    {/if}
    {#if onoptions}
      {@render tool("conversation-menu", "more", t.home.options, "", (event) => onoptions(event.currentTarget))}
    {/if}
    {#if video?.mayFlip}{@render tool("camera-switch", "flip", t.video.flip, "", () => video.flip())}{/if}
    {#if fullScreen.supported && (hasVideo || fullScreen.on)}
      {@render tool(
        "fullscreen",
        fullScreen.on ? "shrink" : "expand",
        fullScreen.on ? t.video.leaveFullscreen : t.video.fullscreen,
        shortcutFor("fullscreen").text,
        (event) => fullScreen.toggle(event.currentTarget.closest("main")!),
      )}
    {/if}
    <span class="wide">
      {@render tool("settings", "gear", t.controls.settings, "", () => openSettings())}
    </span>
    {#if video}<ChatButton {chat} place="header" over={hasVideo} />{/if}
  {/snippet}
</TopBar>

{#if adding && video}<AddPeople anchor={adding} onclose={() => (adding = null)} />{/if}

{#if anchor && other}
  <PersonMenu person={other} {anchor} onclose={() => (anchor = null)} />
{/if}

<style>
  .facts {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 16px;
    min-height: 28px;
  }
  .wide {
    display: flex;
  }
  .kind {
    white-space: nowrap;
  }
  .time {
    font-variant-numeric: tabular-nums;
    font-weight: 600;
  }
  @container page (max-width: 520px) {
    .kind,
    .wide {
      display: none;
    }
  }
</style>
