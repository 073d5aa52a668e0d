<script lang="ts">
  import type { LastingRoom } from "@hubbub/client";
  import { accessWords } from "../i18n/access-words";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { useConnection, useHome, useNavigation, usePage, useRooms } from "../state/context";
  import { useConfirm } from "../state/use-confirm";
  import FormError from "../ui/FormError.svelte";
  import Icon from "../ui/Icon.svelte";

  /** The button that deletes a persistent room. */
  let { room, ondeleted }: { room: LastingRoom; ondeleted: () => void } = $props();
  const { language, toasts } = usePage();
  const connection = useConnection();
  const home = useHome();
  const navigation = useNavigation();
  const rooms = useRooms();
  const confirm = useConfirm();
  const removal = new FormRequest(() => language.t.account.problem);

  /** Ends the room's call. Resolves to false, and says why, if somebody stays in a hidden room. */
  async function endCall(name: string, isHidden: boolean): Promise<boolean> {
    const { moderator, lastingRooms } = connection.client!;
    const words = accessWords(language.locale);
    await removal.run(async () => {
      await moderator.closeRoom(name);
      const { participants = [] } = await lastingRooms.access(name);
      const isHere = navigation.room === name;
      const left = participants.filter(({ id }) => !isHere || id !== home.account?.id);
      if (isHidden && left.length > 0) removal.problem = words.stillInVoice(left.map((user) => user.name));
      else if (isHere) rooms.leave();
    });
    return removal.problem === "";
  }

  async function remove() {
    const { name, title = name, enter } = room;
    // A call would go on as an ephemeral room, whose name and participants everyone sees.
    const isHidden = enter === "invited" || (enter === "members" && connection.home?.guests !== false);
    const words = language.t.confirm.deleteRoom;
    const text = `${accessWords(language.locale).endsCall} ${words.text}`;
    if (!(await confirm({ ...words, text, title: words.title(title), testid: "remove-room-for-ever" }))) return;
    if (!(await endCall(name, isHidden))) return;
    if (!(await removal.run(() => connection.client!.lastingRooms.remove(name)))) return;
    if (home.view.kind === "room" && home.view.room === name) home.show({ kind: "start" });
    ondeleted();
    toasts.show(language.t.house.room.removed(title));
  }
</script>

<section>
  <button type="button" class="button quiet" data-testid="remove-room" disabled={removal.busy} onclick={remove}>
    <Icon name="bin" size={18} />
    {language.t.house.room.remove}
  </button>
  <FormError text={removal.problem} testid="remove-room-problem" />
</section>

<style>
  section {
    display: grid;
    gap: 12px;
    margin-top: 20px;
    padding-top: 16px;
    border-top: 1px solid var(--line);
  }
  button {
    justify-self: start;
  }
</style>
