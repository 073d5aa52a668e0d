<script lang="ts">
  import type { Participant } from "@hubbub/client";
  import { flushSync, untrack } from "svelte";
  import { MediaQuery } from "svelte/reactivity";
  import ChatPanel from "../chat/ChatPanel.svelte";
  import { usePage, useRoomPart } from "../state/context";
  import StoppedScreens from "../video/StoppedScreens.svelte";
  import Audience from "./Audience.svelte";
  import Banner from "./Banner.svelte";
  import MovedBanner from "./MovedBanner.svelte";
  import Controls from "./Controls.svelte";
  import Header from "./Header.svelte";
  import KeyboardShortcuts from "./KeyboardShortcuts.svelte";
  import RecordingInterrupted from "./RecordingInterrupted.svelte";
  import Stage from "./Stage.svelte";
  import IdlePrompt from "./IdlePrompt.svelte";
  import DemoteButton from "./DemoteButton.svelte";
  import StageFooter from "./StageFooter.svelte";
  import type { KeyAction } from "../ui/shortcuts";
  import { onEscape } from "../ui/escape";
  import { pageHistory } from "../ui/page-history";
  import { swipe } from "../ui/swipe";

  interface Props {
    /** Returns to the room list on phones. */
    onback?: (() => void) | undefined;
    /** Opens the room's settings, if the user may change them or make the room persistent. */
    onmanage?: (() => void) | undefined;
    /** Rendered in the signed-in view, whose sidebar has the logo and settings. */
    inHome?: boolean;
  }
  let { onback, onmanage, inHome = false }: Props = $props();
  const { dialog } = usePage();
  const roster = $derived.by(useRoomPart("roster"));
  const layout = $derived.by(useRoomPart("layout"));
  const transport = $derived.by(useRoomPart("transport"));
  const permissions = $derived.by(useRoomPart("permissions"));
  const ownActions = $derived.by(useRoomPart("ownActions"));
  const chat = $derived.by(useRoomPart("chat"));
  const voice = $derived.by(useRoomPart("voice"));
  const video = $derived.by(useRoomPart("video"));
  const capture = $derived.by(useRoomPart("capture"));
  const captured = $derived(Boolean(capture.recording ?? capture.broadcast) || capture.transcribing);
  let headerHeight = $state(0);
  let dockHeight = $state(0);
  let width = $state(innerWidth);
  /** Whether the chat fits beside the stage. */
  const wide = $derived(width >= 760);
  /** On a landscape phone the chat is beside the stage, but only on demand. */
  const short = new MediaQuery("max-height: 480px");
  const docked = $derived(wide && !short.current);
  const { panel } = $derived(chat);
  const chatShown = $derived(panel.shown(docked));
  const chatToggle = $derived({ shown: chatShown, unread: chat.unread, toggle: () => panel.toggle(docked) });

  // An empty chat collapses for a screen share. New messages then only increment its badge.
  const sharing = $derived(video.presenter !== undefined);
  const read = $derived(chat.entries.length > 0 && chat.unread === 0);
  $effect(() => {
    panel.collapsed = sharing && untrack(() => chat.entries.length === 0 && !document.activeElement?.closest("aside"));
  });
  // History loads shortly after joining.
  $effect(() => {
    if (read) panel.collapsed = false;
  });

  function onkey(action: KeyAction) {
    switch (action) {
      case "hand":
        return void ownActions.toggleHand();
      case "deafen":
        return voice.toggleDeafened();
      case "shortcuts":
        dialog.open = action;
        break;
    }
  }

  // Typing anywhere goes to the composer, which must have focus before the browser inserts the character.
  function ontype() {
    chat.focus();
    flushSync();
  }

  $effect(() => {
    if (panel.drawer && !docked) return onEscape(() => (panel.drawer = false));
  });

  const covered = $derived(chatShown && !wide);
  $effect(() => {
    if (covered) return pageHistory().open(() => ((panel.drawer = false), "closed"));
  });

  // Swipe between the stage and the chat.
  function onswipe(direction: "left" | "right") {
    if (!docked) panel.drawer = direction === "left";
  }
</script>

<KeyboardShortcuts {onkey} {ontype} />

<main
  bind:clientWidth={width}
  {@attach swipe(onswipe)}
  class:with-chat={chatShown && wide}
  class:sharing
  class:covered
  class:captured
  class:dim={transport.connection === "reconnecting"}
  style:--drawer-inset="{captured ? headerHeight : 0}px 0 {dockHeight}px"
  data-testid="room"
  data-state={transport.connection}
  data-media={transport.media}
>
  <div class="scene">
    <div bind:clientHeight={headerHeight}><Header chat={chatToggle} {onback} {onmanage} {inHome} /></div>
    <RecordingInterrupted />
    <Banner />
    <MovedBanner />
    <IdlePrompt />
    <div class="videos" inert={covered}>
      <StoppedScreens />
      <div class="stage" class:hall={layout.active} class:sharing>
        {#snippet tool(person: Participant)}<DemoteButton {person} />{/snippet}
        <Stage
          people={layout.active ? layout.stage : roster.people}
          tool={layout.active && permissions.mayModerate ? tool : undefined}
        />
        {#if layout.active}<Audience />{/if}
      </div>
    </div>
    <StageFooter />
    <div bind:clientHeight={dockHeight}><Controls chat={chatToggle} /></div>
  </div>
  {#if chatShown}
    <ChatPanel onclose={() => panel.toggle(docked)} />
  {/if}
</main>

<style>
  main {
    position: relative;
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    grid-template-rows: minmax(0, 1fr);
    height: 100%;
    overflow: hidden;
  }
  .scene {
    container: page / inline-size;
    position: relative;
    display: grid;
    grid-template: auto auto 0 0 0 minmax(0, 1fr) auto auto / minmax(0, 1fr);
    min-height: 0;
    /* A soft glow from above. */
    background: radial-gradient(ellipse 75% 60% at 50% 0, var(--lamp), transparent 75%);
  }
  .videos {
    display: flex;
    flex-direction: column;
    min-height: 0;
  }
  .stage {
    flex: 1 1 0;
    display: grid;
    min-height: 0;
    transition: opacity 0.6s;
  }
  .hall {
    grid-template: minmax(0, 11fr) minmax(0, 9fr) / minmax(0, 1fr);
  }
  .hall.sharing {
    grid-template-rows: minmax(0, 13fr) minmax(0, 7fr);
  }
  /* A landscape phone is too short for both. */
  @media (max-height: 480px) {
    .hall,
    .hall.sharing {
      grid-template: minmax(0, 1fr) / minmax(0, 1fr) minmax(0, 1fr);
    }
  }
  /* The chat drawer leaves in view whether the user is recorded, shares a screen or whispers. */
  main.covered > :global(aside) {
    inset: var(--drawer-inset);
  }
  /* Notices such as a lost connection show above the drawer, below its header. */
  .covered .scene {
    --notice-layer: 3;
  }
  .covered.captured .scene {
    --notice-top: 56px;
  }
  .dim .stage {
    opacity: 0.7;
  }
  .with-chat {
    grid-template-columns: minmax(0, 1fr) minmax(320px, 27cqw);
  }
  /* Favor the screen share: a narrow chat is still readable. */
  .with-chat.sharing {
    grid-template-columns: minmax(0, 1fr) 320px;
  }
  /* Leave room for the compact controls. */
  @media (max-height: 480px) {
    .with-chat,
    .with-chat.sharing {
      grid-template-columns: minmax(0, 520px) minmax(0, 1fr);
    }
  }
</style>
