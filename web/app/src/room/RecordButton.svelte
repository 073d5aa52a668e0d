<script lang="ts">
  import Confirm from "../dialogs/Confirm.svelte";
  import { usePage, useRoomPart } from "../state/context";
  import Icon from "../ui/Icon.svelte";

  /** Starts or stops recording the room. */
  const { language } = usePage();
  const hostActions = $derived.by(useRoomPart("hostActions"));
  const captions = $derived.by(useRoomPart("captions"));
  const permissions = $derived.by(useRoomPart("permissions"));
  const capture = $derived.by(useRoomPart("capture"));
  const t = $derived(language.t.recording);
  const label = $derived(capture.recording ? t.stop : t.start);
  let asking = $state(false);
  let transcript = $state(false);

  function start() {
    asking = false;
    void hostActions.record(true, { transcript });
  }
</script>

<button
  type="button"
  class="icon-button"
  data-testid="record-room"
  title={label}
  aria-label={label}
  onclick={() => (capture.recording ? hostActions.record(false) : (asking = true))}
>
  <Icon name={capture.recording ? "stop" : "record"} />
</button>
{#snippet choice()}<label>
    <input type="checkbox" data-testid="record-transcript" bind:checked={transcript} />
    {language.t.captions.transcript.choose}
  </label>{/snippet}
{#if asking}<Confirm
    title={t.askTitle}
    text={t.askText}
    yes={t.yes}
    onyes={start}
    onclose={() => (asking = false)}
    {...captions?.hasEngine && permissions.mayTranscribe && { children: choice }}
  />{/if}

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
