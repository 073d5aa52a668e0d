<script lang="ts">
  import { ringWords } from "../i18n/ring-words";
  import Banner from "../room/Banner.svelte";
  import type { ChatToggle } from "../room/ChatButton.svelte";
  import KeyboardShortcuts from "../room/KeyboardShortcuts.svelte";
  import Stage from "../room/Stage.svelte";
  import { useConnection, useOptionalRoomPart, usePage, usePeople } from "../state/context";
  import type { CurrentCall } from "../state/room/navigation.svelte";
  import { FullScreen } from "../video/fullscreen.svelte";
  import StoppedScreens from "../video/StoppedScreens.svelte";
  import CallControls from "./CallControls.svelte";
  import CallHeader from "./CallHeader.svelte";
  import OutsiderNotice from "./OutsiderNotice.svelte";

  interface Props {
    current: CurrentCall;
    chat: ChatToggle;
    onback?: (() => void) | undefined;
    onoptions?: ((anchor: HTMLElement) => void) | undefined;
  }
  /** A group call: a room's stage between a call's header and controls. */
  let { current, chat, onback, onoptions }: Props = $props();
  const { dialog, language } = usePage();
  const connection = useConnection();
  const users = usePeople();
  const roomInfo = $derived.by(useOptionalRoomPart("roomInfo"));
  const roster = $derived.by(useOptionalRoomPart("roster"));
  const transport = $derived.by(useOptionalRoomPart("transport"));
  const voice = $derived.by(useOptionalRoomPart("voice"));
  const announcer = $derived.by(useOptionalRoomPart("announcer"));
  const t = $derived(ringWords(language.locale));
  const fullScreen = new FullScreen();
  $effect(() => fullScreen.follow());

  const status = $derived.by(() => {
    if (!roster || transport?.media === "connecting") return language.t.call.connecting;
    const own = connection.rings.filter(({ from, room }) => from.id === roster.self.user && room === roomInfo?.name);
    const names = own.map(({ to }) => users.label(to));
    if (names.length > 0) return names.length > 3 ? t.ringingMany(names.length) : t.ringingNames(language.list(names));
    return roster.people.length === 1 ? language.t.room.aloneTitle : "";
  });
</script>

{#if voice}
  <KeyboardShortcuts
    onkey={(action) => {
      if (action === "shortcuts") dialog.open = action;
      if (action === "deafen") voice.toggleDeafened();
    }}
  />
{/if}

<main
  data-testid="group-call"
  data-state={transport?.connection ?? "connecting"}
  data-media={transport?.media ?? "none"}
>
  <CallHeader {current} {chat} other={undefined} hasVideo={false} {fullScreen} {onback} {onoptions} />
  <div class="notices">
    {#if roster}<Banner /><OutsiderNotice /><StoppedScreens />{/if}
  </div>
  <div class="stage">
    {#if roster}{#key roster}<Stage people={roster.people} />{/key}{/if}
  </div>
  <p class="status" role="status" data-testid="call-status">{status}</p>
  <CallControls {chat} />
  <p class="unseen" aria-live="polite" data-testid="announcer">{announcer?.text}</p>
</main>

<style>
  main {
    position: relative;
    display: grid;
    grid-template: auto auto minmax(0, 1fr) auto auto / minmax(0, 1fr);
    height: 100%;
    overflow: hidden;
    background: radial-gradient(ellipse 75% 60% at 50% 0, var(--lamp), transparent 75%);
  }
  .notices {
    position: relative;
    z-index: 2;
  }
  .stage {
    display: grid;
    min-height: 0;
  }
  .status {
    min-height: 2rem;
    padding: 0 16px 8px;
    text-align: center;
    color: var(--ink-soft);
  }
</style>
