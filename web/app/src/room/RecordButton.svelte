<script lang="ts">
  import Confirm from "../dialogs/Confirm.svelte";
  import { usePage } from "../state/context";
  import type { Session } from "../state/room/session.svelte";
  import Icon from "../ui/Icon.svelte";

  /** Starts or stops recording the room. */
  let { session }: { session: Session } = $props();
  const { language } = usePage();
  const t = $derived(language.t.recording);
  const label = $derived(session.recording ? t.stop : t.start);
  let asking = $state(false);
  let transcript = $state(false);

  function start() {
    asking = false;
    void session.record(true, { transcript });
  }
</script>

<button type="button" class="icon-button" data-testid="record-room" title={label} aria-label={label} onclick={() => (session.recording ? session.record(false) : (asking = true))}>
  <Icon name={session.recording ? "stop" : "record"} />
</button>
{#snippet choice()}<label><input type="checkbox" data-testid="record-transcript" bind:checked={transcript} /> {language.t.captions.transcript.choose}</label>{/snippet}
{#if asking}<Confirm title={t.askTitle} text={t.askText} yes={t.yes} onyes={start} onclose={() => (asking = false)} {...session.captions?.hasEngine && { children: choice }} />{/if}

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
