<script lang="ts">
  import DeviceHelp from "../dialogs/DeviceHelp.svelte";
  import { useConnection, useOptionalRoomPart, usePage } from "../state/context";
  import DevicePicker from "../ui/DevicePicker.svelte";
  import Icon from "../ui/Icon.svelte";
  import VideoTrack from "../video/VideoTrack.svelte";

  /** The camera preview before a call. `choices` adds device pickers. */
  let { choices = false }: { choices?: boolean } = $props();
  const page = usePage();
  const voice = $derived.by(useOptionalRoomPart("voice"));
  const video = $derived.by(useOptionalRoomPart("video"));
  const { camera, language, microphone } = page;
  const connection = useConnection();
  const t = $derived(language.t.video);
  const own = $derived(connection.user ?? { id: "", name: page.name });
  /** The camera may already be published in a room. */
  const shown = $derived(video?.camera ? video : null);

  function toggle() {
    if (shown) void shown.toggleCamera();
    else if (camera.track || camera.opening) camera.close();
    else void camera.open();
  }

  function pickCamera(id: string) {
    void (shown ? shown.useCamera(id) : camera.choose(id));
  }

  function pickMicrophone(id: string) {
    void (voice ? voice.useMicrophone(id) : microphone.choose(id));
  }
</script>

<div class="preview" data-testid="preview">
  {#if camera.error}
    <DeviceHelp device="camera" trouble={camera.error} inLobby={false} />
  {:else}
    <div class="frame">
      <p role="status">{camera.track ? "" : camera.opening ? t.starting : t.isOff}</p>
      {#if camera.track}<VideoTrack person={own} track={camera.track} own mirrored={!camera.isRear} />{/if}
      {#if !choices}
        <button
          type="button"
          class="icon-button over"
          data-testid="preview-toggle"
          aria-pressed={camera.track !== null}
          title={camera.track ? t.off : t.on}
          aria-label={camera.track ? t.off : t.on}
          onclick={toggle}
        >
          <Icon name={camera.track ? "video" : "video-off"} />
        </button>
      {/if}
    </div>
  {/if}
  {#if choices}
    <div class="pickers">
      <DevicePicker kind="camera" testid="preview-camera" onpick={pickCamera} />
      <DevicePicker kind="microphone" testid="preview-microphone" onpick={pickMicrophone} />
    </div>
  {/if}
</div>

<style>
  .preview {
    display: grid;
    gap: 14px;
    margin-top: 16px;
    text-align: left;
  }
  .frame {
    position: relative;
    display: grid;
    place-items: center;
    aspect-ratio: 16 / 9;
    max-height: 32dvh;
    margin: 0 auto;
    width: 100%;
    border-radius: 18px;
    background: var(--paper-deep);
    overflow: hidden;
  }
  p {
    padding: 12px;
    font-size: 0.9375rem;
    color: var(--ink-soft);
  }
  .icon-button {
    position: absolute;
    right: 10px;
    bottom: 10px;
    width: 44px;
    height: 44px;
  }
  .pickers {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(150px, 1fr));
    gap: 12px;
  }
</style>
