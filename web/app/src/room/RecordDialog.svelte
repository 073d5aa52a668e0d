<script lang="ts">
  import Confirm from "../dialogs/Confirm.svelte";
  import { usePage, useRoomPart } from "../state/context";

  /** Asks before recording the room. */
  let { onclose }: { onclose: () => void } = $props();
  const { language } = usePage();
  const hostActions = $derived.by(useRoomPart("hostActions"));
  const captions = $derived.by(useRoomPart("captions"));
  const permissions = $derived.by(useRoomPart("permissions"));
  const t = $derived(language.t.recording);
  const mayTranscribe = $derived(
    captions.hasEngine && permissions.may("transcribe") && permissions.may("use_speech_service"),
  );
  let transcript = $state(false);

  function start() {
    void hostActions.record(true, { transcript });
    onclose();
  }
</script>

{#snippet choice()}<label>
    <input type="checkbox" data-testid="record-transcript" bind:checked={transcript} />
    {language.t.captions.transcript.choose}
  </label>{/snippet}
<Confirm
  title={t.askTitle}
  text={t.askText}
  yes={t.yes}
  onyes={start}
  {onclose}
  {...mayTranscribe && { children: choice }}
/>

<style>
  label {
    display: flex;
    align-items: center;
    gap: 10px;
    min-height: 40px;
  }
  input {
    width: 18px;
    height: 18px;
    margin: 0;
    accent-color: var(--ember);
  }
</style>
