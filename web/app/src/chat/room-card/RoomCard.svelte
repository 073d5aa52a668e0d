<script lang="ts">
  import type { Door } from "@hubbub/client";
  import { inviteWords } from "../../i18n/invite-words";
  import { useConnection, useHome, useNavigation, usePage, usePeople, useRooms } from "../../state/context";
  import type { RoomAddress } from "../../text/room-address";
  import Icon from "../../ui/Icon.svelte";
  import { findingOf, Lookups, type Finding } from "./lookups";
  import { openRoom, opensInPlace, type Parts } from "./open-room";

  interface Props {
    href: string;
    address: RoomAddress;
    /** The message is end-to-end encrypted, so the server must not learn of its link before a click. */
    encrypted: boolean;
  }
  /** A link to a room, with its title and who is in it. It fills its parent. */
  let { href, address, encrypted }: Props = $props();
  const parts: Parts = {
    page: usePage(),
    connection: useConnection(),
    home: useHome(),
    navigation: useNavigation(),
    rooms: useRooms(),
  };
  const { page, connection, home } = parts;
  const { language } = page;
  const people = usePeople();
  const t = $derived(inviteWords(language.locale));
  const maxNames = 3;

  let visible = $state(false);
  let finding = $state.raw<Finding>({ state: "unknown" });
  /** The room list is live, and needs no request. */
  const listed = $derived(home.rooms.get(address.room));
  const isInvite = $derived(address.token !== undefined);
  const needsLookup = $derived(!encrypted && (isInvite || !listed));
  const door = $derived.by((): Door | undefined => {
    if (!listed) return finding.state === "open" ? finding.door : undefined;
    const { name: room, participants, people: inside = [], lasting } = listed;
    return {
      room,
      title: home.titleOf(room),
      participants,
      people: inside,
      ...(lasting?.textOnly && { textOnly: true }),
    };
  });
  const status = $derived(listed && finding.state !== "invalid" ? "open" : finding.state);
  const isDeadEnd = $derived(!listed && (status === "invalid" || status === "forbidden"));
  const detail = $derived.by(() => {
    if (status !== "open") return t.states[status];
    if (!door || door.textOnly) return t.textRoom;
    return door.participants === 0 ? t.empty : whoIsIn(door);
  });

  function whoIsIn({ people: inside, participants }: Door): string {
    const names = inside.slice(0, maxNames).map((user) => people.label(user));
    if (names.length === 0) return language.t.home.inside(participants);
    return t.inVoice(language.series(names), participants - names.length);
  }

  function watch(element: HTMLElement): () => void {
    const observer = new IntersectionObserver((seen) => (visible = seen.at(-1)?.isIntersecting === true));
    observer.observe(element);
    return () => observer.disconnect();
  }

  $effect(() => {
    const { client } = connection;
    if (!client || !visible || !needsLookup) return;
    return Lookups.of(client.lastingRooms).follow(address, (found) => (finding = found));
  });

  async function open(event: MouseEvent): Promise<void> {
    const wantsNewTab = event.ctrlKey || event.metaKey || event.shiftKey || event.altKey;
    if (wantsNewTab || !opensInPlace(parts)) return;
    event.preventDefault();
    try {
      await openRoom(parts, address);
    } catch (error) {
      const found = findingOf(error);
      if (found.state === "invalid") finding = found;
      // A member needs no invitation.
      if (listed) home.show({ kind: "room", room: address.room });
      else if (found.state !== "invalid") page.toasts.show(language.t.room.failed);
    }
  }
</script>

<a
  href={isDeadEnd ? undefined : href}
  target="_blank"
  rel="noopener noreferrer nofollow"
  data-testid="room-card"
  data-state={status}
  onclick={isDeadEnd ? undefined : open}
  {@attach watch}
>
  <span class="mark"><Icon name={isDeadEnd ? "lock" : door?.textOnly ? "hash" : "speaker"} size={20} /></span>
  <span class="words">
    <span class="title cut" dir="auto">{door?.title ?? address.room}</span>
    <span class="detail cut">{detail}</span>
  </span>
  {#if !isDeadEnd}<span class="action">{t.open}</span>{/if}
</a>

<style>
  a {
    display: flex;
    align-items: center;
    gap: 10px;
    height: 100%;
    padding: 0 12px;
    border-radius: inherit;
    color: var(--ink-soft);
    font-style: normal;
    font-weight: 400;
    line-height: 1.3;
    text-decoration: none;
    white-space: nowrap;
  }
  a[href] {
    color: var(--ink);
  }
  a[href]:hover {
    background: color-mix(in srgb, var(--ink) 4%, transparent);
  }
  .mark {
    display: grid;
    flex: none;
  }
  .words {
    display: grid;
    flex: 1;
    min-width: 0;
  }
  .title {
    font-size: 0.9375rem;
    font-weight: 600;
  }
  .detail {
    color: var(--ink-soft);
    font-size: 0.8125rem;
  }
  .action {
    flex: none;
    color: var(--ember);
    font-size: 0.875rem;
    font-weight: 600;
  }
</style>
