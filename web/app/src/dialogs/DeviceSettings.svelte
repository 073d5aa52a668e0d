<script lang="ts">
  import { createLevelMeter, type LevelMeter } from "@hubbub/client";
  import type { Snippet } from "svelte";
  import { echo, type EchoPhase } from "../audio/echo";
  import MusicSwitch from "../ui/MusicSwitch.svelte";
  import { testSpeaker } from "../audio/speaker-test";
  import { deviceWords } from "../i18n/device-words";
  import { useCalls, useOptionalRoomPart, usePage, useRooms } from "../state/context";
  import { noiseLevels, processing } from "../state/app/preferences.svelte";
  import BlurSwitch from "../ui/BlurSwitch.svelte";
  import Choices from "../ui/Choices.svelte";
  import DevicePicker from "../ui/DevicePicker.svelte";
  import Icon from "../ui/Icon.svelte";
  import Meter from "../ui/Meter.svelte";
  import VideoTrack from "../video/VideoTrack.svelte";
  import DeviceHelp from "./DeviceHelp.svelte";
  import InputSettings from "./InputSettings.svelte";
  import RingerPicker from "./RingerPicker.svelte";

  /** Selects and tests the microphone, speaker and camera without publishing them. */
  let { inputMode, more }: { inputMode: Snippet; more: Snippet } = $props();
  const page = usePage();
  const voice = $derived.by(useOptionalRoomPart("voice"));
  const video = $derived.by(useOptionalRoomPart("video"));
  const { camera, devices, language, microphone, preferences } = page;
  const calls = useCalls();
  const rooms = useRooms();
  const t = $derived(language.t.voice);

  let phase = $state<EchoPhase>("idle");
  let playing = $state(false);
  const stop = new AbortController();
  /** The devices that this component opened and must close. */
  const opened = { microphone: false, camera: false };

  /** Meters the input before noise suppression. */
  let before = $state.raw<LevelMeter>();
  $effect(() => {
    if (!microphone.filtered) return;
    const meter = createLevelMeter(microphone.device);
    before = meter;
    return () => {
      before = undefined;
      meter.close();
    };
  });

  $effect(() => () => {
    stop.abort();
    release("microphone");
    release("camera");
  });

  async function open(device: "microphone" | "camera") {
    opened[device] = true;
    await page[device].open();
    if (device === "microphone") microphone.resumeMeter();
  }

  /** Closes a device unless a room or call now uses it. */
  function release(device: "microphone" | "camera") {
    const used = device === "microphone" ? voice?.hasMicrophone : video?.camera;
    if (opened[device] && !used && !rooms.joining && !calls.busy) page[device].close();
    opened[device] = false;
  }

  async function pickMicrophone(id: string) {
    if (voice) await voice.useMicrophone(id);
    else if (microphone.track) await microphone.choose(id);
    else preferences.microphone = id;
  }

  async function pickCamera(id: string) {
    if (video?.camera) await video.useCamera(id);
    else if (camera.track) await camera.choose(id);
    else preferences.camera = id;
  }

  async function hearSelf() {
    const { track } = microphone;
    if (!track) return;
    const releaseHold = voice?.holdBack();
    const otherTabs = rooms.tabs.holdOthers();
    await echo(
      track,
      (next) => {
        phase = next;
        if (next === "recording") return;
        releaseHold?.();
        otherTabs.release();
      },
      stop.signal,
    ).catch(() => {});
    otherTabs.release();
  }

  async function trySpeaker() {
    playing = true;
    await page.attempt(testSpeaker());
    playing = false;
  }
</script>

<div class="columns">
  <div>
    <div class="device">
      <DevicePicker kind="microphone" testid="settings-microphone" onpick={pickMicrophone} />
      {#if navigator.userAgent.includes("Android")}<p class="row">{deviceWords(language.locale).earpiece}</p>{/if}
      {#if microphone.track}
        {#if before}
          <span class="label">{t.noiseBefore}</span>
          <Meter level={() => before?.level ?? 0} label={t.noiseBefore} testid="settings-meter-before" />
          <span class="label">{t.noiseAfter}</span>
        {/if}
        <Meter
          level={() => microphone.level}
          label={before ? t.noiseAfter : language.t.microphone.level}
          testid="settings-meter"
        />
        <div class="row">
          <p>{voice && !voice.muted ? t.tryHintOpen : t.tryHint}</p>
          <button
            type="button"
            class="button quiet"
            data-testid="settings-echo"
            onclick={hearSelf}
            disabled={phase !== "idle"}
          >
            <Icon name={phase === "recording" ? "microphone" : "ear"} size={18} />
            {phase === "recording" ? t.speakNow : phase === "playing" ? t.playing : t.hearSelf}
          </button>
        </div>
      {:else if microphone.error}
        <DeviceHelp trouble={microphone.error} onretry={() => open("microphone")} inLobby={false} />
      {:else}
        <button
          type="button"
          class="button try"
          data-testid="settings-try"
          onclick={() => open("microphone")}
          disabled={microphone.opening}
        >
          <Icon name="microphone" size={18} />
          {t.try}
        </button>
      {/if}
      {@render inputMode()}
      <InputSettings />
    </div>
    {@render more()}
  </div>

  <div>
    <div class="device">
      {#if devices.canSelectSpeaker && devices.speakers.length > 0}
        <DevicePicker kind="speaker" testid="settings-speaker" onpick={(id) => (preferences.speaker = id)} />
      {:else if devices.canSelectSpeaker && !microphone.track}
        <p class="row">{deviceWords(language.locale).unlisted(t.try)}</p>
      {/if}
      <button
        type="button"
        class="button try"
        data-testid="settings-try-speaker"
        onclick={trySpeaker}
        disabled={playing}
      >
        <Icon name="speaker" size={18} />
        {t.trySpeaker}
      </button>
      {#if devices.speakers.length > 0}<RingerPicker />{/if}
      <label class="check">
        <input type="checkbox" data-testid="settings-stereo" bind:checked={preferences.stereo} />
        {language.t.input.stereo}
      </label>
      <label class="check">
        <input type="checkbox" data-testid="settings-leveling" bind:checked={preferences.leveling} />
        {language.t.input.leveling}
      </label>
    </div>

    {#if devices.cameras.length > 0}
      <div class="device">
        <DevicePicker kind="camera" testid="settings-camera" onpick={pickCamera} />
        {#if camera.track}
          <div class="picture">
            <VideoTrack person={{ id: "", name: page.name }} track={camera.track} own mirrored={!camera.isRear} />
          </div>
          <BlurSwitch />
        {:else if camera.error}
          <DeviceHelp device="camera" trouble={camera.error} onretry={() => open("camera")} inLobby={false} />
        {:else}
          <button
            type="button"
            class="button try"
            data-testid="settings-try-camera"
            onclick={() => open("camera")}
            disabled={camera.opening}
          >
            <Icon name="video" size={18} />
            {t.tryCamera}
          </button>
        {/if}
      </div>
    {/if}
    <div class="device">
      <MusicSwitch testid="settings-music" onchange={() => pickMicrophone(preferences.microphone)} />
      <Choices
        disabled={preferences.music}
        legend={t.noise}
        choices={noiseLevels.map((value) => ({ value, ...t.noises[value] }))}
        testid="settings-noise"
        bind:value={
          () => preferences.noise, (noise) => ((preferences.noise = noise), void pickMicrophone(preferences.microphone))
        }
      />
      {#if microphone.filterFailed}<p class="row" data-testid="settings-noise-failed">{t.noiseFailed}</p>{/if}
      <div class="switches">
        {#each processing as kind (kind)}
          <label class="check">
            <input
              type="checkbox"
              data-testid="settings-{kind}"
              disabled={preferences.music}
              bind:checked={
                () => preferences[kind], (on) => ((preferences[kind] = on), void pickMicrophone(preferences.microphone))
              }
            />
            {t[kind]}
          </label>
        {/each}
      </div>
    </div>
  </div>
</div>

<style>
  .columns {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(340px, 100%), 1fr));
    gap: 24px 40px;
  }
  .device {
    display: grid;
    gap: 10px;
    margin-bottom: 16px;
    padding-bottom: 16px;
    border-bottom: 1px solid var(--line);
  }
  .device:last-child {
    margin: 0;
    padding: 0;
    border: 0;
  }
  .switches {
    display: flex;
    flex-wrap: wrap;
    column-gap: 24px;
  }
  .try {
    justify-self: start;
  }
  .row {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: 4px 12px;
    color: var(--ink-soft);
  }
  .check {
    min-height: 36px;
  }
  .picture {
    position: relative;
    aspect-ratio: 16 / 9;
    border-radius: 18px;
    background: var(--paper-deep);
    overflow: hidden;
  }
</style>
