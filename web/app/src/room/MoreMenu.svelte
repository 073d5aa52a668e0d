<script lang="ts">
  import type { Snippet } from "svelte";
  import { MediaQuery } from "svelte/reactivity";
  import { openSettings } from "../state/app/global-dialogs.svelte";
  import { useHome, usePage, useRoomPart } from "../state/context";
  import ContextMenu from "../ui/ContextMenu.svelte";
  import ControlButton from "../ui/ControlButton.svelte";
  import MenuItem from "../ui/MenuItem.svelte";
  import { phoneQuery } from "./control-layout";
  import DevicesPopover from "./DevicesPopover.svelte";
  import PictureInPictureButton from "./PictureInPictureButton.svelte";
  import RecordDialog from "./RecordDialog.svelte";
  import Soundboard from "./Soundboard.svelte";

  /** The More button and what it opens. `children` are the first items. */
  let { children }: { children: Snippet } = $props();
  const { dialog, language } = usePage();
  const home = useHome();
  const chat = $derived.by(useRoomPart("chat"));
  const roomInfo = $derived.by(useRoomPart("roomInfo"));
  const permissions = $derived.by(useRoomPart("permissions"));
  const hostActions = $derived.by(useRoomPart("hostActions"));
  const video = $derived.by(useRoomPart("video"));
  const soundboard = $derived.by(useRoomPart("soundboard"));
  const captions = $derived.by(useRoomPart("captions"));
  const capture = $derived.by(useRoomPart("capture"));
  const phone = new MediaQuery(phoneQuery);
  const t = $derived(language.t);
  const mayRecord = $derived(capture.recording ? permissions.may("stop_recording") : permissions.mayRecord);

  let button = $state<HTMLElement>();
  let shown = $state<"menu" | "devices" | "record">();
  let soundboardAnchor = $state<HTMLElement>();

  function toggle(event: MouseEvent & { currentTarget: HTMLElement }) {
    button = event.currentTarget;
    shown = shown === "menu" ? undefined : "menu";
  }
  /** The menu closes after its item has opened something else. */
  function close(what: typeof shown) {
    if (shown === what) shown = undefined;
  }
  function record() {
    if (capture.recording) void hostActions.record(false);
    else shown = "record";
  }
</script>

<ControlButton icon="more" label={t.controls.more} testid="more" menu expanded={shown === "menu"} onclick={toggle} />

{#if shown === "menu" && button}
  <ContextMenu at={{ element: button }} label={t.controls.more} testid="more-menu" onclose={() => close("menu")}>
    {@render children()}
    {#if video.mayFlip}
      <MenuItem icon="flip" testid="more-camera-switch" onclick={() => video.flip()}>{t.video.flip}</MenuItem>
    {/if}
    <hr />
    {#if home.account && !roomInfo.inCall && phone.current}
      <MenuItem icon="people" testid="more-members" onclick={() => (chat.panel.members = true)}>
        {t.home.showPeople}
      </MenuItem>
    {/if}
    {#if soundboard && soundboard.allowed !== "off"}
      <MenuItem icon="sounds" testid="soundboard" onclick={() => (soundboardAnchor = button)}>
        {t.sounds.title}
      </MenuItem>
    {/if}
    <MenuItem icon="captions" testid="captions-toggle" onclick={() => captions.toggle()}>
      {captions.enabled ? t.captions.turnOff : t.captions.turnOn}
    </MenuItem>
    {#if mayRecord}
      <MenuItem icon={capture.recording ? "stop" : "record"} testid="record-room" onclick={record}>
        {capture.recording ? t.recording.stop : t.recording.start}
      </MenuItem>
    {/if}
    <PictureInPictureButton look="menu item" />
    <hr />
    <MenuItem icon="microphone" testid="devices" onclick={() => (shown = "devices")}>{t.controls.devices}</MenuItem>
    {#if !matchMedia("(hover: none)").matches}
      <MenuItem icon="keyboard" testid="shortcuts" onclick={() => (dialog.open = "shortcuts")}>
        {t.controls.shortcuts}
      </MenuItem>
    {/if}
    <MenuItem icon="gear" testid="more-settings" onclick={() => openSettings()}>
      {t.controls.settings}
    </MenuItem>
  </ContextMenu>
{:else if shown === "devices" && button}
  <DevicesPopover anchor={button} onclose={() => close("devices")} />
{:else if shown === "record"}
  <RecordDialog onclose={() => close("record")} />
{/if}
{#if soundboard}<Soundboard board={soundboard} bind:anchor={soundboardAnchor} />{/if}
