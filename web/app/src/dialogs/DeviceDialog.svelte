<script lang="ts">
  import { useOptionalRoomPart, usePage } from "../state/context";
  import Modal from "../ui/Modal.svelte";
  import DeviceHelp from "./DeviceHelp.svelte";

  /** Explains why a device cannot be opened in a room or call. */
  let { device }: { device: "microphone" | "camera" } = $props();
  const page = usePage();
  const voice = useOptionalRoomPart("voice");
  const video = useOptionalRoomPart("video");
  const { dialog, language } = page;
  const { error: trouble } = $derived(page[device]);

  // Clear the error once it has been read.
  function close() {
    dialog.open = page[device].error = null;
  }

  async function retry() {
    dialog.open = null;
    await (device === "microphone" ? voice()?.toggleMuted() : video()?.cameraOn());
  }
</script>

{#if trouble}
  <Modal
    title={device === "microphone" ? language.t.microphone.label : language.t.video.camera}
    testid="{device}-dialog"
    onclose={close}
  >
    <DeviceHelp {device} {trouble} onretry={retry} inLobby={false} />
  </Modal>
{/if}
