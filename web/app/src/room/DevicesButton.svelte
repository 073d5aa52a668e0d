<script lang="ts">
  import BlurSwitch from "../ui/BlurSwitch.svelte";
  import IncomingVideoSwitch from "../ui/IncomingVideoSwitch.svelte";
  import MusicSwitch from "../ui/MusicSwitch.svelte";
  import { usePage, useRoomPart } from "../state/context";
  import DevicePicker from "../ui/DevicePicker.svelte";
  import Icon from "../ui/Icon.svelte";
  import Meter from "../ui/Meter.svelte";
  import Popover from "../ui/Popover.svelte";

  const { devices, language, preferences } = usePage();
  const voice = $derived.by(useRoomPart("voice"));
  const video = $derived.by(useRoomPart("video"));
  const label = $derived(language.t.controls.devices);
  let button: HTMLButtonElement | undefined = $state();
  let opened = $state(false);

  function open() {
    void devices.refresh();
    opened = true;
  }
</script>

<button
  type="button"
  data-testid="devices"
  bind:this={button}
  aria-haspopup="dialog"
  aria-expanded={opened}
  title={label}
  aria-label={label}
  onclick={open}
>
  <Icon name="up" size={18} />
</button>

{#if opened && button}
  <Popover anchor={button} {label} testid="devices-popover" onclose={() => (opened = false)}>
    <div class="devices">
      <DevicePicker kind="microphone" testid="room-microphone" onpick={(id) => voice.useMicrophone(id)} />
      {#if voice.hasMicrophone}<Meter level={() => voice.microphoneLevel} label={language.t.microphone.level} />{/if}
      <MusicSwitch testid="room-music" onchange={() => voice.useMicrophone(preferences.microphone)} />
      {#if devices.canSelectSpeaker && devices.speakers.length > 0}
        <DevicePicker kind="speaker" testid="room-speaker" onpick={(id) => voice.useSpeaker(id)} />
      {/if}
      {#if devices.cameras.length > 0}
        <DevicePicker kind="camera" testid="room-camera" onpick={(id) => video.useCamera(id)} />
        <BlurSwitch />
      {/if}
      <IncomingVideoSwitch testid="room-incoming-video" />
    </div>
  </Popover>
{/if}

<style>
  button {
    display: inline-flex;
    align-items: center;
    justify-content: center;
    width: 34px;
    height: 52px;
    border-radius: 999px;
    color: var(--ink-soft);
    transition:
      background-color 0.15s,
      transform 0.15s var(--ease);
  }
  button:hover {
    background: color-mix(in srgb, var(--ink) 8%, transparent);
  }
  button:active {
    transform: scale(0.95);
  }
  .devices {
    display: grid;
    gap: 14px;
  }
  @container page (max-width: 520px) {
    button {
      width: 28px;
      height: 48px;
    }
  }
</style>
