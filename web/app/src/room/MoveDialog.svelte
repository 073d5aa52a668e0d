<script lang="ts">
  import { parseRoomLink, type Participant, type RoomSummary } from "@hubbub/client";
  import { onDestroy } from "svelte";
  import { moveWords } from "../i18n/move-words";
  import { useConfirm } from "../state/use-confirm";
  import { useConnection, usePage, usePeople, useRoomPart } from "../state/context";
  import { previewRoom } from "../state/room/room-preview";
  import { findRoom, toRoomName } from "../text/room-name";
  import { roomsToList } from "../text/room-order";
  import Modal from "../ui/Modal.svelte";

  interface Props {
    /** The participant to move; everyone if absent. */
    person?: Participant;
    onclose: () => void;
  }
  let { person, onclose }: Props = $props();
  const page = usePage();
  const users = usePeople();
  const roomInfo = $derived.by(useRoomPart("roomInfo"));
  const hostActions = $derived.by(useRoomPart("hostActions"));
  const { language, titles } = page;
  const connection = useConnection();
  const confirm = useConfirm();
  const t = $derived(moveWords(language.locale));

  let rooms = $state.raw<readonly RoomSummary[]>([]);
  const viewer = $derived({ id: connection.user?.id, moderates: connection.may("arrange_rooms"), isOwn: () => false });
  const voiceRooms = $derived(roomsToList(rooms, viewer).filter(({ lasting }) => !lasting?.textOnly));
  let other = $state("");
  let closed = false;
  onDestroy(() => (closed = true));
  // Without permission to list rooms, the user types a name.
  $effect(() => {
    void connection.client?.rooms().then(
      (all) => (rooms = all.filter(({ name }) => name !== roomInfo.name)),
      () => {},
    );
  });

  function move(room: string) {
    if (room === "" || room === roomInfo.name) return;
    if (rooms.some(({ name, lasting }) => name === room && lasting?.textOnly))
      return page.toasts.show(t.notThere(titles.of(room), t.why.textOnly));
    void hostActions.move(room, person && [person.user]);
    onclose();
  }
  async function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    if (parseRoomLink(other)?.key !== undefined) return page.toasts.show(language.t.keyLinks.noMove);
    const listed = findRoom(other, [roomInfo.name, ...rooms.map(({ name }) => name)], (room) => titles.of(room));
    if (listed !== undefined) return move(listed);
    const room = toRoomName(other);
    // Not every room is in the user's list.
    const preJoin = await previewRoom(page, room);
    if (closed) return;
    if (preJoin && (preJoin.participants > 0 || preJoin.title || preJoin.topic)) return move(preJoin.room);
    const words = language.t.confirm.moveToNewRoom;
    if (await confirm({ ...words, title: words.title(room) })) move(room);
  }
</script>

<Modal title={person ? t.title(users.label(person)) : t.titleEveryone} testid="move-dialog" {onclose}>
  <p>{person ? t.text : t.textEveryone}</p>
  {#if voiceRooms.length > 0}
    <ul>
      {#each voiceRooms as room (room.name)}
        <li>
          <button type="button" data-testid="move-to" data-room={room.name} onclick={() => move(room.name)}>
            <span class="cut">{titles.of(room.name)}</span>
            {#if room.participants > 0}<span class="count">{language.t.room.people(room.participants)}</span>{/if}
          </button>
        </li>
      {/each}
    </ul>
  {/if}
  <form {onsubmit}>
    <label for="move-other">{t.other}</label>
    <div>
      <input
        id="move-other"
        class="input"
        data-testid="move-other"
        bind:value={other}
        autocomplete="off"
        maxlength="64"
      />
      <button type="submit" class="button primary" data-testid="move-go" disabled={toRoomName(other) === ""}>
        {t.go}
      </button>
    </div>
  </form>
</Modal>

<style>
  p {
    color: var(--ink-soft);
  }
  ul {
    display: grid;
    gap: 2px;
    max-height: 40dvh;
    margin: 14px -10px 0;
    padding: 0;
    overflow: auto;
    list-style: none;
  }
  li button {
    display: flex;
    justify-content: space-between;
    gap: 12px;
    width: 100%;
    min-height: 44px;
    padding: 8px 10px;
    border-radius: 12px;
    text-align: left;
    font-weight: 600;
  }
  li button:hover {
    background: color-mix(in srgb, var(--ink) 7%, transparent);
  }
  .count {
    flex: none;
    font-weight: 500;
    color: var(--ink-soft);
  }
  form {
    display: grid;
    gap: 6px;
    margin-top: 16px;
    font-weight: 600;
  }
  form div {
    display: flex;
    gap: 10px;
  }
  input {
    flex: 1;
    min-width: 0;
  }
</style>
