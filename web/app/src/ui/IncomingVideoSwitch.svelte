<script lang="ts">
  import { useOptionalRoomPart, usePage } from "../state/context";

  let { testid }: { testid: string } = $props();
  const { language, preferences } = usePage();
  const video = $derived.by(useOptionalRoomPart("video"));

  function turnOff(off: boolean) {
    if (video) video.choices.setIncoming(!off);
    else preferences.incomingVideo = !off;
  }
</script>

<label class="check">
  <input type="checkbox" data-testid={testid} bind:checked={() => !preferences.incomingVideo, turnOff} />
  {language.t.video.incomingOff}
</label>
