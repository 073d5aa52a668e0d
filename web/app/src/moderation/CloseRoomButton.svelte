<script lang="ts">
  import { useConnection, useNavigation, usePage } from "../state/context";
  import { useConfirm } from "../state/use-confirm";

  /** Lets a server moderator end an encrypted room, which they cannot enter without its key. */
  let { room }: { room: string } = $props();
  const page = usePage();
  const connection = useConnection();
  const navigation = useNavigation();
  const confirm = useConfirm();
  const t = $derived(page.language.t.moderation.close);

  async function close() {
    const [name, { title, text, yes, done }] = [room, t];
    if (!(await confirm({ title: title(page.titles.of(name)), text, yes })) || !connection.client) return;
    await page.attempt(
      connection.client.moderator.closeRoom(name).then(() => {
        page.toasts.show(done);
        if (navigation.place.kind === "ended") navigation.go({ kind: "lobby" });
      }),
    );
  }
</script>

<button type="button" class="button" data-testid="close-room" onclick={close}>{t.yes}</button>

<style>
  button {
    display: flex;
    margin-top: 8px;
  }
</style>
