<script lang="ts">
  import { usePage, useRoomPart } from "../state/context";
  import { shortcutFor } from "../ui/shortcuts";
  import ControlButton from "../ui/ControlButton.svelte";

  /** The camera and screen share buttons. */
  let { flip = false }: { /** Adds a front/rear camera switch. */ flip?: boolean } = $props();
  const { devices, language } = usePage();
  const t = $derived(language.t.video);
  const video = $derived.by(useRoomPart("video"));
  /** Denied buttons stay clickable, since phones have no tooltips. */
  const refusal = $derived({ camera: video.refusal("camera"), screen: video.refusal("screen") });
  // Phones get a flip button instead of a device list.
  const mayFlip = $derived(
    flip && video.camera !== null && devices.cameras.length > 1 && matchMedia("(pointer: coarse)").matches,
  );
</script>

<ControlButton
  icon={video.camera ? "video" : "video-off"}
  label={refusal.camera || (video.camera ? t.off : t.on)}
  unavailable={refusal.camera !== ""}
  testid="camera"
  shortcut={shortcutFor("camera")}
  pressed={video.camera !== null}
  disabled={video.cameraOpening}
  onclick={() => video.toggleCamera()}
/>
{#if mayFlip}
  <ControlButton
    icon="flip"
    label={t.flip}
    testid="camera-switch"
    disabled={video.cameraOpening}
    onclick={() => video.flip()}
  />
{/if}
{#if video.canShare}
  <ControlButton
    icon={video.screen ? "screen-off" : "screen"}
    label={refusal.screen || (video.screen ? t.stopSharing : t.share)}
    unavailable={refusal.screen !== ""}
    testid="screen"
    shortcut={shortcutFor("screen")}
    pressed={video.screen !== null}
    onclick={() => video.toggleScreen()}
  />
{/if}
