<script lang="ts">
  import type { RoomSummary } from "@hubbub/client";
  import { useHome, useNavigation, usePage } from "../state/context";
  import { openNewRoom, openOrganize } from "../state/app/global-dialogs.svelte";
  import { categoriesOf } from "../text/room-order";
  import Icon from "../ui/Icon.svelte";
  import ReportsButton from "./ReportsButton.svelte";
  import RoomRow from "./RoomRow.svelte";
  import Section from "./Section.svelte";

  const { language, preferences, titles } = usePage();
  const home = useHome();
  const navigation = useNavigation();
  const t = $derived(language.t.home);

  const rooms = $derived.by(() => {
    const all = [...home.rooms.values()];
    const { room } = navigation;
    if (room && !home.rooms.has(room)) all.push({ name: room, participants: 1 });
    return all;
  });
  const categories = $derived(categoriesOf(rooms, (a, b) => titles.of(a).localeCompare(titles.of(b), language.locale)));
  /** A short list needs no organizing. */
  const mayOrganize = $derived(home.isModerator && rooms.filter(({ lasting }) => lasting).length > 2);

  /** A collapsed category still shows the rooms that are viewed, joined or unread. */
  const isActive = ({ name }: RoomSummary) =>
    navigation.room === name ||
    (home.view.kind === "room" && home.view.room === name) ||
    Boolean(home.ofRoom(name)?.unread);

  function toggle(name: string) {
    const others = preferences.collapsed.filter(
      (other) => other !== name && categories.some((category) => category.name === other),
    );
    preferences.collapsed = preferences.collapsed.includes(name) ? others : [...others, name];
  }
</script>

<ReportsButton />
<Section
  title={t.rooms}
  add={t.newRoom}
  testid="new-room"
  onadd={home.mayCreateRooms ? openNewRoom : undefined}
  empty={home.mayCreateRooms ? t.noRooms : t.noRoomsYet}
  count={rooms.length}
>
  {#snippet tool()}
    {#if mayOrganize}<button
        type="button"
        class="icon-button"
        data-testid="organize-rooms"
        title={language.t.organize.title}
        aria-label={language.t.organize.title}
        onclick={openOrganize}
      >
        <Icon name="sort" size={18} />
      </button>{/if}
  {/snippet}
  {#each categories as { name, rooms } (name)}
    {@const open = !preferences.collapsed.includes(name)}
    {#if name}
      <li>
        <h3>
          <button type="button" data-testid="room-category-toggle" aria-expanded={open} onclick={() => toggle(name)}>
            <Icon name={open ? "down" : "forward"} size={14} /><span class="cut">{name}</span>
          </button>
        </h3>
      </li>
    {/if}
    {#each open ? rooms : rooms.filter(isActive) as room (room.name)}<li><RoomRow {room} /></li>{/each}
  {/each}
</Section>

<style>
  h3 button {
    display: flex;
    align-items: center;
    gap: 6px;
    width: 100%;
    min-height: 32px;
    margin-top: 4px;
    padding: 0 10px;
    border-radius: 10px;
    font: 600 0.8125rem var(--text);
    letter-spacing: 0.01em;
    color: var(--ink-soft);
  }
  h3 button:hover {
    color: var(--ink);
  }
</style>
