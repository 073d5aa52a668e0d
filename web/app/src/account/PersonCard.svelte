<script lang="ts">
  import type { CallMedia, User } from "@hubbub/client";
  import { useCalls, useHome, useOptionalRoomPart, usePage, usePeople } from "../state/context";
  import { currentDialogCloser, openAccount } from "../state/app/global-dialogs.svelte";
  import BotBadge from "../ui/BotBadge.svelte";
  import Icon from "../ui/Icon.svelte";
  import MenuItem from "../ui/MenuItem.svelte";
  import Popover from "../ui/Popover.svelte";
  import SafetyActions from "../ui/SafetyActions.svelte";
  import Avatar from "../ui/Avatar.svelte";

  /** A user's profile card. */
  let { person, anchor }: { person: User; anchor: HTMLElement } = $props();
  const onclose = currentDialogCloser();
  const { language, titles } = usePage();
  const home = useHome();
  const calls = useCalls();
  const people = usePeople();
  const roomInfo = $derived.by(useOptionalRoomPart("roomInfo"));
  const roster = $derived.by(useOptionalRoomPart("roster"));
  const permissions = $derived.by(useOptionalRoomPart("permissions"));
  const whispers = $derived.by(useOptionalRoomPart("whispers"));
  const t = $derived(language.t);
  const known = $derived(people.of(person.id));
  const own = $derived(person.id === home.account?.id);
  const name = $derived(known?.name ?? person.name);
  const badge = $derived(known?.role && known.role !== "member" ? t.house.role[known.role] : "");
  /** The room they have joined. The room list includes only the first participants of each. */
  const place = $derived.by(() => {
    for (const { name: room, people = [] } of home.rooms.values()) {
      const found = people.find(({ id }) => id === person.id);
      if (found) return { room, speaking: found.speaking === true };
    }
    return undefined;
  });

  /** Whether the user can voice whisper to them, in any room. */
  const mayWhisper = $derived(
    place && permissions?.mayWhisper && !roomInfo?.inCall && !roster?.listener && !roster?.self.serverMuted,
  );

  function call(media: CallMedia) {
    void calls.place(person, media);
    onclose();
  }
  function write() {
    void home.openConversationWith([person]);
    onclose();
  }
  function toggleVoiceWhisper() {
    void whispers?.toggle(person);
    onclose();
  }
  function visit() {
    home.show({ kind: "room", room: place!.room });
    onclose();
  }
</script>

<Popover {anchor} label={name} testid="person-card" {onclose}>
  <div class="who">
    <Avatar {person} size="84px" speaking={place?.speaking === true} />
    <h2>{name}</h2>
    <BotBadge user={person.id} />
    {#if badge}<span class="badge">{badge}</span>{/if}
    {#if known?.about}<p>{known.about}</p>{/if}
  </div>
  {#if place}
    <MenuItem icon="door" testid="person-room" onclick={visit}>
      <span class="cut">{t.home.isIn(titles.of(place.room))}</span>
    </MenuItem>
  {/if}
  {#if own}
    <MenuItem icon="pencil" onclick={openAccount}>{t.home.profile}</MenuItem>
  {:else}
    <div class="reach">
      <button type="button" class="button primary" data-testid="person-write" onclick={write}>
        <Icon name="chat" size={19} />
        {t.home.start}
      </button>
      {#if !known?.bot}
        <button
          type="button"
          class="button round"
          title={t.call.audio}
          aria-label={t.call.callName(name)}
          disabled={calls.busy}
          onclick={() => call("audio")}
        >
          <Icon name="phone" size={20} />
        </button>
        <button
          type="button"
          class="button round"
          title={t.call.video}
          aria-label={t.call.videoName(name)}
          disabled={calls.busy}
          onclick={() => call("video")}
        >
          <Icon name="video" size={20} />
        </button>
      {/if}
    </div>
    {#if mayWhisper}
      <MenuItem icon="ear" colour="dusk" testid="person-aside" onclick={toggleVoiceWhisper}>
        {whispers?.isFor(person.id) ? t.aside.stop : t.aside.choose}
      </MenuItem>
    {/if}
    <SafetyActions {person} room={home.viewedRoom} scope="server" {onclose} />
  {/if}
</Popover>

<style>
  .who {
    display: grid;
    justify-items: center;
    gap: 4px;
    padding: 8px 4px 14px;
    text-align: center;
  }
  h2 {
    max-width: 100%;
    margin-top: 8px;
    font-size: 1.25rem;
    overflow-wrap: anywhere;
  }
  p {
    max-width: 100%;
    color: var(--ink-soft);
    font-size: 0.9375rem;
    line-height: 1.4;
    overflow-wrap: anywhere;
    text-wrap: balance;
  }
  .reach {
    display: flex;
    gap: 8px;
  }
  :global(button) + .reach {
    margin-top: 8px;
  }
  .primary {
    flex: 1;
  }
  .round {
    width: 44px;
    padding: 0;
  }
</style>
