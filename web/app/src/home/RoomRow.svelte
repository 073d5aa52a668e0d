<script lang="ts">
  import type { RoomSummary } from "@hubbub/client";
  import { useHome, useNavigation, useOptionalRoomPart, usePage } from "../state/context";
  import Icon, { type IconName } from "../ui/Icon.svelte";
  import type { MenuAnchor } from "../ui/context-menu";
  import ListLink from "./ListLink.svelte";
  import RoomIcon from "./RoomIcon.svelte";
  import RoomOccupants from "./RoomOccupants.svelte";
  import UnreadBadge from "./UnreadBadge.svelte";
  import { draggedUser, hasDraggedUser } from "./user-drag";

  /** A room in the sidebar, with its participants. */
  let { room, onmenu }: { room: RoomSummary; onmenu: (at: MenuAnchor) => void } = $props();
  const { language, titles } = usePage();
  const home = useHome();
  const navigation = useNavigation();
  const roster = $derived.by(useOptionalRoomPart("roster"));
  const permissions = $derived.by(useOptionalRoomPart("permissions"));
  const hostActions = $derived.by(useOptionalRoomPart("hostActions"));
  const capture = $derived.by(useOptionalRoomPart("capture"));
  const chat = $derived.by(useOptionalRoomPart("chat"));
  const t = $derived(language.t);

  const conversation = $derived(home.ofRoom(room.name));
  const joined = $derived(navigation.room === room.name);
  const textOnly = $derived(room.lasting?.textOnly === true);
  /** What the icon shows, in words. */
  const kind = $derived(
    [
      room.lasting?.announcement ? t.organize.announcements : textOnly && t.organize.textOnly,
      room.lasting?.enter === "invited" && t.sidebar.private,
    ]
      .filter(Boolean)
      .join(", "),
  );
  const count = $derived(textOnly ? 0 : joined && roster ? roster.people.length : room.participants);

  /** Whether the user may move participants out of the joined room. */
  const mayMove = $derived(permissions?.mayModerate === true);
  const accepts = (event: DragEvent) => mayMove && !joined && !textOnly && hasDraggedUser(event);
  let over = $state(false);
  function ondragover(event: DragEvent) {
    over = accepts(event);
    if (over) event.preventDefault();
  }
  function ondrop(event: DragEvent) {
    over = false;
    if (!accepts(event)) return;
    event.preventDefault();
    void hostActions?.move(room.name, [draggedUser(event)]);
  }
</script>

{#snippet mark(icon: IconName, testid: string, title: string, label = title)}
  <span class="mark {icon}" {title} data-testid={testid}>
    <Icon name={icon} size={16} /><span class="unseen">, {label}</span>
  </span>
{/snippet}

<div class:over role="presentation" {ondragover} {ondrop} ondragleave={() => (over = false)}>
  <ListLink
    to={{ kind: "room", room: room.name }}
    {conversation}
    picture={20}
    {onmenu}
    data-testid="room-row"
    data-room={room.name}
    data-inside={count}
  >
    <span class="kind" class:lit={count > 0} title={kind || undefined}><RoomIcon {room} /></span>
    <span class="title">
      <span class="name cut">{titles.of(room.name)}</span>
      {#if kind}<span class="unseen">, {kind}</span>{/if}
      {#if room.encrypted}{@render mark("shield", "row-encrypted", t.changeLink.lock)}{/if}
      {#if joined ? capture?.recording : room.recorded}
        {@render mark("record", "row-recorded", t.recording.before, t.recording.on)}
      {/if}
      {#if joined ? capture?.broadcast : room.broadcast}
        {@render mark("broadcast", "row-broadcast", t.broadcast.notice, t.broadcast.live)}
      {/if}
      {#if conversation?.notify === "nothing"}{@render mark("bell-off", "row-muted", t.sidebar.muted)}{/if}
      {#if count > 0}<span class="unseen">, {t.home.inside(count)}</span>{/if}
    </span>
    {#if joined && chat && !chat.kept}
      <UnreadBadge
        conversation={{ kind: "room", notify: "mentions", unread: chat.unread, mentions: chat.unreadMentions }}
      />
    {:else if conversation}<UnreadBadge {conversation} />{/if}
  </ListLink>
  {#if count > 0}<RoomOccupants {room} {count} {joined} draggable={mayMove && joined} />{/if}
</div>

<style>
  /* The drop target while dragging a user. */
  .over {
    border-radius: 10px;
    background: var(--ember-wash);
    box-shadow: inset 0 0 0 2px var(--ember);
  }
  .kind,
  .mark {
    display: grid;
    color: var(--ink-soft);
  }
  .lit {
    color: var(--ember);
  }
  .record,
  .broadcast {
    color: var(--alarm);
  }
  .shield {
    color: var(--moss);
  }
  .title {
    display: flex;
    align-items: center;
    gap: 6px;
    min-width: 0;
  }
</style>
