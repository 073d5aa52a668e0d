<script lang="ts">
  import { useConnection, usePage, useRoomPart } from "../state/context";
  import { useConfirm } from "../state/use-confirm";
  import Icon from "../ui/Icon.svelte";
  import { listenWords } from "./words";

  /** Lets a host in a timeout, who has no host controls, switch the listen link off. */
  const page = usePage();
  const connection = useConnection();
  const confirm = useConfirm();
  const roomInfo = $derived.by(useRoomPart("roomInfo"));
  const capture = $derived.by(useRoomPart("capture"));
  const t = $derived(listenWords(page.language.locale));

  async function end() {
    const [room, { end, unsaved }] = [roomInfo.name, t];
    if (!(await confirm({ title: end.title, text: end.text, yes: end.label }))) return;
    const request = connection.client?.broadcasts.setListenLink(room, false);
    if (request) await page.attempt(request.then((settings) => void (settings.unsaved && page.toasts.show(unsaved))));
  }
</script>

{#if connection.may("end_broadcast", roomInfo.name) && capture.broadcast?.public}
  <button
    type="button"
    class="icon-button"
    data-testid="end-broadcast"
    title={t.end.label}
    aria-label={t.end.label}
    onclick={end}
  >
    <Icon name="broadcast" />
  </button>
{/if}
