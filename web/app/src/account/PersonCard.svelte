<script lang="ts">
  import type { CallMedia, User } from "@hubbub/client";
  import { Ringer } from "../ringing/ringer.svelte";
  import { ringWords } from "../i18n/ring-words";
  import { useCalls, useConnection, useHome, useOptionalRoomPart, usePage, usePeople } from "../state/context";
  import { currentDialogCloser, openAccount } from "../state/app/global-dialogs.svelte";
  import { openComposer } from "../state/room/open-composer.svelte";
  import { isGatewayUser } from "../text/gateway-user";
  import Icon from "../ui/Icon.svelte";
  import MenuItem from "../ui/MenuItem.svelte";
  import PersonName from "../ui/PersonName.svelte";
  import Popover from "../ui/Popover.svelte";
  import SafetyActions from "../ui/SafetyActions.svelte";
  import Avatar from "../ui/Avatar.svelte";

  /** A user's profile card. */
  let { person, anchor }: { person: User; anchor: HTMLElement } = $props();
  const onclose = currentDialogCloser();
  const { language, titles } = usePage();
  const connection = useConnection();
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
  const current = $derived({ id: person.id, name: known?.name ?? person.name });
  const name = $derived(people.label(current));
  const handle = $derived(people.names.handle(current));
  const isReachable = $derived(!isGatewayUser(person.id));
  let moderating = $state(false);
  const badge = $derived(known?.role && known.role !== "member" ? t.house.role[known.role] : "");
  /** The room they have joined. The room list includes only the first participants of each. */
  const place = $derived.by(() => {
    for (const { name: room, people = [], lasting } of home.listedRooms.values()) {
      if (lasting?.textOnly) continue;
      const found = people.find(({ id }) => id === person.id);
      if (found) return { room, speaking: found.speaking === true };
    }
    return undefined;
  });

  const isAgent = $derived(roster?.people.some(({ user, agent }) => agent && user === person.id));
  /** Whether the user can voice whisper to them, in any room. A voice agent hears no whispers. */
  const mayWhisper = $derived(place && !isAgent && permissions?.may("voice_whisper") && !roomInfo?.inCall);

  const ringer = new Ringer();
  const mayRing = $derived(
    ringer.isAvailable && !ringer.excluded.includes(person.id) && !people.names.isBot(person.id),
  );
  const ringLabel = $derived.by(() => {
    const words = ringWords(language.locale);
    return roomInfo?.inCall ? words.addToCall : words.ringInto(titles.of(roomInfo?.name ?? ""));
  });

  function ring() {
    void ringer.ring(current);
    onclose();
  }
  function call(media: CallMedia) {
    void calls.place(person, media);
    onclose();
  }
  function write() {
    void home.openConversationWith([person]);
    onclose();
  }
  function mention() {
    // Only the username is unambiguous where names collide.
    const written = (handle && known?.login) || current.name;
    onclose();
    home.peopleDrawer = false;
    openComposer.mention(written);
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
    <h2><PersonName person={current} wrap /></h2>
    {#if known?.login && !handle}<p data-testid="person-login"><bdi>@{known.login}</bdi></p>{/if}
    {#if people.names.mark(person.id) === "guest" && !people.isLoading(person.id)}<p>{t.people.guestHint}</p>{/if}
    {#if badge}<span class="badge">{badge}</span>{/if}
    {#if known?.about}<p>{known.about}</p>{/if}
  </div>
  {#if own}
    <MenuItem icon="pencil" onclick={openAccount}>{t.home.profile}</MenuItem>
  {:else if isReachable && !moderating}
    <div class="reach">
      <button type="button" class="button primary" data-testid="person-write" onclick={write}>
        <Icon name="chat" size={19} />
        {t.home.start}
      </button>
      <button
        type="button"
        class="button round"
        title={t.call.audio}
        aria-label={t.call.callName(name)}
        disabled={calls.busy || !connection.may("call")}
        onclick={() => call("audio")}
      >
        <Icon name="phone" size={20} />
      </button>
      {#if !people.names.isBot(person.id)}
        <button
          type="button"
          class="button round"
          title={t.call.video}
          aria-label={t.call.videoName(name)}
          disabled={calls.busy || !connection.may("call")}
          onclick={() => call("video")}
        >
          <Icon name="video" size={20} />
        </button>
      {/if}
    </div>
    {#if mayRing}
      <MenuItem icon="invite" testid="person-ring" onclick={ring}><span class="cut">{ringLabel}</span></MenuItem>
    {/if}
    {#if openComposer.exists}
      <MenuItem icon="at" testid="person-mention" onclick={mention}>{t.people.mention}</MenuItem>
    {/if}
    {#if mayWhisper}
      <MenuItem icon="ear" colour="dusk" testid="person-aside" onclick={toggleVoiceWhisper}>
        {whispers?.isFor(person.id) ? t.aside.stop : t.aside.choose}
      </MenuItem>
    {/if}
  {/if}
  {#if place && !moderating}
    <MenuItem icon="speaker" testid="person-room" onclick={visit}>
      <span class="cut">{t.home.isIn(titles.of(place.room))}</span>
    </MenuItem>
  {/if}
  {#if !own}<SafetyActions {person} room={home.viewedRoom} scope="server" bind:moderating {onclose} />{/if}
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
    margin-bottom: 6px;
  }
  .primary {
    flex: 1;
  }
  .round {
    width: 44px;
    padding: 0;
  }
</style>
