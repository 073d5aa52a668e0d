<script lang="ts">
  import type { CallMedia, User } from "@hubbub/client";
  import { useCalls, usePage, usePeople } from "../state/context";
  import Icon from "../ui/Icon.svelte";
  import CameraPreview from "./CameraPreview.svelte";
  import RingDialog from "./RingDialog.svelte";

  let { person, media }: { person: User; media: CallMedia } = $props();
  const { language } = usePage();
  const users = usePeople();
  const calls = useCalls();
  const t = $derived(language.t.call);
  const rings = $derived(calls.outgoing?.call !== undefined);
</script>

<RingDialog
  {person}
  {media}
  title={t.calling(users.label(person))}
  testid="outgoing-call"
  words={rings ? t.ringing : t[media]}
  ringing={rings}
  withBot={Boolean(calls.outgoing?.call?.toBot ?? users.of(person.id)?.bot)}
  leaving={t.willLeaveRoom}
>
  {#if media === "video"}<CameraPreview />{/if}
  {#snippet buttons()}
    <button type="button" class="button ending" data-testid="call-cancel" onclick={() => calls.cancel()}>
      <Icon name="phone-off" />
      {language.t.app.cancel}
    </button>
  {/snippet}
</RingDialog>
