<script lang="ts">
  import type { RoomSummary } from "@hubbub/client";
  import { MediaQuery } from "svelte/reactivity";
  import { useHome, useNavigation, useOptionalRoomPart, usePage } from "../state/context";
  import { attributesOf } from "../state/room/attributes";
  import Icon from "../ui/Icon.svelte";
  import Avatar from "../ui/Avatar.svelte";
  import UnreadBadge from "./UnreadBadge.svelte";
  import { draggedUser, hasDraggedUser, setDraggedUser } from "./user-drag";
  import ListLink from "./ListLink.svelte";

  /** A room in the sidebar, with its participants. */
  let { room }: { room: RoomSummary } = $props();
  const { language, titles } = usePage();
  const home = useHome();
  const navigation = useNavigation();
  const roomInfo = $derived.by(useOptionalRoomPart("roomInfo"));
  const roster = $derived.by(useOptionalRoomPart("roster"));
  const permissions = $derived.by(useOptionalRoomPart("permissions"));
  const hostActions = $derived.by(useOptionalRoomPart("hostActions"));
  const capture = $derived.by(useOptionalRoomPart("capture"));
  const t = $derived(language.t.home);

  const short = new MediaQuery("max-height: 760px");
  /** Lines of participants, including the overflow count. A short window leaves space for the other rooms. */
  const rowSize = $derived(short.current ? 5 : 7);
  const conversation = $derived(home.ofRoom(room.name));
  const joined = $derived(navigation.room === room.name);
  /** The joined room uses its live roster. */
  const people = $derived(
    joined && roster
      ? roster.people.slice(0, rowSize).map((person) => ({
          id: person.user,
          name: person.name,
          speaking: roster.isSpeaking(person),
          muted: person.muted || person.role === "listener",
          serverMuted: person.serverMuted,
          deafened: attributesOf(person).deafened,
        }))
      : (room.people ?? []),
  );
  const textOnly = $derived(room.lasting?.textOnly === true);
  const kind = $derived(
    room.lasting?.announcement ? language.t.organize.announcements : textOnly ? language.t.organize.textOnly : "",
  );
  const count = $derived(joined && roster ? roster.people.length : room.participants);
  const maxShown = $derived(count > rowSize ? rowSize - 1 : rowSize);

  /** Whether the user may move participants out of the joined room. */
  const mayMove = $derived(permissions?.mayModerate === true && !roomInfo?.inCall);
  let over = $state(false);
  function ondragover(event: DragEvent) {
    over = mayMove && !joined && !textOnly && hasDraggedUser(event);
    if (over) event.preventDefault();
  }
  function ondrop(event: DragEvent) {
    over = false;
    if (!mayMove || !hasDraggedUser(event)) return;
    event.preventDefault();
    void hostActions?.move(room.name, [draggedUser(event)]);
  }
</script>

<ListLink
  to={{ kind: "room", room: room.name }}
  unread={!!conversation?.unread}
  picture={20}
  data-testid="room-row"
  data-room={room.name}
  data-inside={count}
  data-over={over}
  {ondragover}
  {ondrop}
  ondragleave={() => (over = false)}
>
  {#if room.lasting?.announcement || textOnly}
    <span class="kind" title={kind}><Icon name={room.lasting?.announcement ? "megaphone" : "hash"} size={20} /></span>
  {:else}
    <svg class="door" class:lit={count > 0} viewBox="0 0 20 22" width="20" height="22" aria-hidden="true">
      <path d="M3 20.500V10a7 7 0 0 1 14 0v10.500Z" />
    </svg>
  {/if}
  <span class="title">
    <span class="name cut">{titles.of(room.name)}</span>
    {#if kind}<span class="unseen">, {kind}</span>{/if}
    {#if room.encrypted}<span class="encrypted" title={language.t.changeLink.lock} data-testid="row-encrypted">
        <Icon name="lock" size={15} /><span class="unseen">, {language.t.changeLink.lock}</span>
      </span>{/if}
    {#if joined ? capture?.recording : room.recorded}<span
        class="recorded"
        title={language.t.recording.before}
        data-testid="row-recorded"
      >
        <Icon name="record" size={16} /><span class="unseen">{language.t.recording.on}</span>
      </span>{/if}
    {#if joined ? capture?.broadcast : room.broadcast}<span
        class="recorded"
        title={language.t.broadcast.notice}
        data-testid="row-broadcast"
      >
        <Icon name="broadcast" size={16} /><span class="unseen">{language.t.broadcast.live}</span>
      </span>{/if}
  </span>
  {#if conversation}<UnreadBadge {conversation} />{/if}
  {#if count > 0 && !textOnly}
    <span class="inside">
      <span class="unseen">, {t.inside(count)}:</span>
      {#each people.slice(0, maxShown) as person (person.id)}
        {@const state = person.deafened
          ? language.t.tile.deafened
          : person.serverMuted
            ? language.t.safety.serverMuted
            : person.muted
              ? language.t.tile.muted
              : ""}
        <span
          class="person"
          draggable={mayMove && joined && person.id !== roster?.self.user}
          ondragstart={(event) => setDraggedUser(event, person.id)}
          role="presentation"
          data-testid="inside"
          data-name={person.name}
          data-speaking={person.speaking === true}
          data-muted={person.muted === true}
        >
          <Avatar {person} size="20px" speaking={person.speaking === true} />
          <span class="cut">{person.name}</span>
          {#if state}<span class:enforced={person.serverMuted} title={state}>
              <Icon name={person.deafened ? "headphones-off" : "microphone-off"} size={15} /><span class="unseen">
                {state}
              </span>
            </span>{/if}
        </span>
      {/each}
      {#if count > Math.min(maxShown, people.length)}<span class="more">
          {t.more(count - Math.min(maxShown, people.length))}
        </span>{/if}
    </span>
  {/if}
</ListLink>

<style>
  .door {
    fill: color-mix(in srgb, var(--ink) 7%, transparent);
    stroke: var(--line-strong);
    stroke-width: 1.6;
    stroke-linejoin: round;
    transition:
      fill 0.4s,
      stroke 0.4s;
  }
  .lit {
    fill: var(--halo);
    stroke: var(--ember);
  }
  .name {
    line-height: 32px;
  }
  .recorded,
  .encrypted {
    display: grid;
    align-self: center;
    color: var(--alarm);
  }
  .encrypted {
    color: var(--moss);
  }
  .inside {
    grid-column: 2 / -1;
    position: relative;
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    /* Two speaking rings fit between neighbors. */
    --ring: 2px;
    --halo-size: 0px;
    gap: 7px;
    padding: 2px 0 5px;
  }
  .title,
  .person {
    position: relative;
    display: flex;
    align-items: center;
    gap: 8px;
    min-width: 0;
  }
  .person {
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
  .person .cut {
    flex: 1;
  }
  .person[data-speaking="true"] {
    color: var(--ink);
  }
  .kind {
    color: var(--ink-soft);
  }
  .enforced {
    color: var(--alarm);
  }
  .more {
    padding-left: 2px;
    font-size: 0.8125rem;
    font-weight: 600;
    color: var(--ink-soft);
  }
</style>
