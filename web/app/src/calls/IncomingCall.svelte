<script lang="ts">
  import type { Call } from "@hubbub/client";
  import { useCalls, useNavigation, usePage, usePeople } from "../state/context";
  import Icon from "../ui/Icon.svelte";
  import CameraPreview from "./CameraPreview.svelte";
  import RingDialog from "./RingDialog.svelte";

  let { call }: { call: Call } = $props();
  const { camera, language, microphone } = usePage();
  const users = usePeople();
  const calls = useCalls();
  const navigation = useNavigation();
  const t = $derived(language.t.call);
  const accepting = $derived(calls.accepting === call.id);
  const video = $derived(call.media === "video");
  let previewed = $state(false);

  // The camera stays off until the user previews or accepts.
  function preview() {
    previewed = true;
    void Promise.all([camera.ready(), microphone.ready()]);
  }
</script>

<RingDialog
  person={call.from}
  media={call.media}
  title={t.isCalling(users.label(call.from))}
  testid="incoming-call"
  words={accepting ? t.connecting : t[call.media]}
  ringing={!accepting}
  withBot={call.fromBot === true}
  leaving={t.leavesRoom}
>
  {#if navigation.groupCall}<p data-testid="call-leaves-group">{t.leavesGroup}</p>{/if}
  {#if previewed}
    <CameraPreview choices />
  {:else if video && !accepting}
    <button type="button" class="button quiet" data-testid="call-preview" onclick={preview}>
      <Icon name="eye" size={18} />
      {t.preview}
    </button>
  {/if}
  {#snippet buttons()}
    <button
      type="button"
      class="button ending"
      data-testid="call-decline"
      disabled={accepting}
      onclick={() => calls.decline(call)}
    >
      <Icon name="phone-off" />
      {t.decline}
    </button>
    <button
      type="button"
      class="button"
      class:answer={!video}
      data-testid="call-accept"
      disabled={accepting}
      onclick={() => calls.accept(call)}
    >
      <Icon name="phone" />
      {video ? t.acceptAudio : t.accept}
    </button>
    {#if video}
      <button
        type="button"
        class="button answer"
        data-testid="call-accept-video"
        disabled={accepting}
        onclick={() => calls.accept(call, true)}
      >
        <Icon name="video" />
        {t.acceptVideo}
      </button>
    {/if}
  {/snippet}
</RingDialog>

<style>
  .quiet {
    margin-top: 10px;
  }
</style>
