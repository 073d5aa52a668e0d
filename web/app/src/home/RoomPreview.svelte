<script lang="ts">
  import { HubbubError, type Conversation } from "@hubbub/client";
  import { untrack } from "svelte";
  import { MediaQuery } from "svelte/reactivity";
  import { useConnection, useHome, useNavigation, usePage, useRooms } from "../state/context";
  import { describeEnd } from "../state/room/describe-end";
  import { isSameRoom } from "../text/room-name";
  import Icon from "../ui/Icon.svelte";
  import TopBar from "../ui/TopBar.svelte";
  import CloseRoomButton from "../moderation/CloseRoomButton.svelte";
  import RoomNotificationLevel from "../notifications/RoomNotificationLevel.svelte";
  import PinsButton from "../chat/PinsButton.svelte";
  import type { Chat } from "../state/room/chat.svelte";
  import ChatPane from "./ChatPane.svelte";
  import { openInvite, openRoomSettings } from "../state/app/global-dialogs.svelte";
  import JoinBar from "./JoinBar.svelte";
  import PeopleButton from "./PeopleButton.svelte";
  import RoomMenu from "./RoomMenu.svelte";

  interface Props {
    name: string;
    seq?: number | undefined;
    onback?: (() => void) | undefined;
  }
  /** A room viewed without joining its voice. Remount it for each room. */
  let { name, seq, onback }: Props = $props();
  const page = usePage();
  const { keys, language, titles } = page;
  const home = useHome();
  const connection = useConnection();
  const navigation = useNavigation();
  const rooms = useRooms();
  const t = $derived(language.t.home);
  let chat = $state.raw<Chat>();
  let menu = $state<HTMLElement>();
  const phone = new MediaQuery("max-width: 440px");

  let conversation = $state.raw<Conversation | null>(null);
  /** Why there is no conversation. */
  let missing = $state<"" | "ephemeral" | "closed" | "unavailable">("");
  let banned = $state(false);
  const room = $derived(home.rooms.get(name));
  const { client } = $derived(connection);
  const encrypted = $derived(keys.of(name) !== undefined);
  /** Without the key, an invitation would be a link to an unencrypted room of this name. */
  const isShut = $derived(
    banned || (!encrypted && !room?.lasting && (room?.encrypted === true || keys.isEncrypted(name))),
  );
  const mayManage = $derived(home.mayManage(name));
  /** A phone has no space for the title beside all the buttons, so the room's menu stands in for them. */
  const folded = $derived(phone.current && room !== undefined && !isShut && missing !== "closed");
  const isDeleted = $derived(home.lostRoom === name && missing === "ephemeral" && !room && !encrypted);
  /** Why the user was disconnected from this room, unless they left or the join bar says it. */
  const ended = $derived(
    navigation.place.kind === "ended" &&
      navigation.place.room === name &&
      navigation.place.reason !== "left" &&
      !(navigation.place.reason === "removed" && missing === "closed") && // they cannot rejoin
      !(navigation.place.reason === "banned" && conversation && missing === "") && // the ban was lifted
      !(navigation.place.reason === "key_required" && room?.encrypted)
      ? navigation.place.reason
      : null,
  );

  // Reload when the room becomes persistent or ephemeral.
  $effect(() => {
    void room?.lasting?.conversation;
    // Text that is typed under a link with a key must not go to a stored conversation.
    if (encrypted) [conversation, missing] = [null, "ephemeral"];
    else if (client) void open(client);
  });

  async function open(from: NonNullable<typeof client>) {
    try {
      conversation = await from.conversations.open({ room: name });
      [missing, banned] = ["", false];
    } catch (error) {
      const { reason, data } = error as Partial<HubbubError>;
      banned = data?.["banned"] === true;
      missing = reason === "not_found" ? "ephemeral" : reason === "forbidden" ? "closed" : "unavailable";
      if (missing === "ephemeral") conversation = null;
    }
  }

  // Names get passed on verbally and phones capitalize them, so fall back to a room with an equivalent name.
  $effect(() => {
    if (room || encrypted || navigation.room === name) return;
    const match = [...home.rooms.keys()].find((other) => isSameRoom(other, name));
    if (match !== undefined) untrack(() => home.show({ kind: "room", room: match, ...(seq !== undefined && { seq }) }));
  });
</script>

<main data-testid="read-room" data-room={name}>
  <TopBar title={titles.of(name)} titleTestid="room-title">
    {#snippet mark()}
      {#if onback}<button
          type="button"
          class="icon-button"
          data-testid="back"
          title={t.back}
          aria-label={t.back}
          onclick={onback}
        >
          <Icon name="back" />
        </button>{/if}
    {/snippet}
    {#snippet line()}<p class="topic cut" title={room?.lasting?.topic}>
        {room?.lasting?.topic || (room?.participants && !room.lasting?.textOnly ? t.inside(room.participants) : "")}
      </p>{/snippet}
    {#snippet tools()}
      {#if folded}
        {#if chat}<PinsButton {chat} />{/if}
        <PeopleButton />
        <button
          type="button"
          class="icon-button"
          data-testid="room-more"
          title={language.t.controls.more}
          aria-label={language.t.controls.more}
          aria-haspopup="menu"
          aria-expanded={menu !== undefined}
          onclick={(event) => (menu = menu ? undefined : event.currentTarget)}
        >
          <Icon name="more" />
        </button>
      {:else if !isShut && missing !== "closed"}
        <button
          type="button"
          class="button"
          data-testid="room-invite"
          aria-haspopup="dialog"
          onclick={(event) => openInvite(name, event.currentTarget)}
        >
          <Icon name="invite" size={18} /> <span>{language.t.room.invite}</span>
        </button>
        {#if chat}<PinsButton {chat} />{/if}
        <PeopleButton />
        <RoomNotificationLevel room={name} />
      {/if}
      {#if mayManage && !folded}
        <button
          type="button"
          class="icon-button"
          data-testid="room-settings"
          title={t.roomSettings}
          aria-label={t.roomSettings}
          onclick={() => openRoomSettings(name)}
        >
          <Icon name="gear" />
        </button>
      {/if}
    {/snippet}
  </TopBar>
  <div>
    {#if isDeleted && !rooms.error}
      <p class="ended" role="alert" data-testid="room-deleted">{language.t.house.room.removed(titles.of(name))}</p>
    {:else if ended || rooms.error}
      <p class="ended" role="alert" data-testid="voice-ended" data-reason={ended}>
        {#if ended && navigation.place.kind === "ended"}<strong>{language.t.ended[ended].title}</strong>
          {describeEnd(page, navigation.place)}{:else}{rooms.error}{/if}
        {#if home.moderates(name) && (ended === "key_changed" || ended === "wrong_key")}<CloseRoomButton
            room={name}
          />{/if}
      </p>
    {/if}
    {#if !room?.lasting?.textOnly && !banned && missing !== "closed"}<JoinBar {name} {room} />{/if}
  </div>
  {#if conversation && client && missing !== "closed" && !encrypted}
    {#key `${conversation.id} ${connection.generation}`}
      <ChatPane
        {client}
        onchat={(now) => (chat = now)}
        id={conversation.id}
        {seq}
        people={() => room?.people ?? []}
        placeholder={t.write(`#${titles.of(name)}`)}
        mayDelete={connection.may("moderate_messages", name)}
        slowMode={room?.lasting?.slowMode}
        hostsOnly={room?.lasting?.announcement && !connection.may("post_in_room", name)}
      >
        {#snippet empty()}
          <Icon name="chat" size={34} />
          <p><strong>{t.emptyRoom}</strong></p>
          <p>{t.emptyRoomHint}</p>
          {#if !room?.participants}
            <button
              type="button"
              class="button primary first"
              data-testid="first-invite"
              aria-haspopup="dialog"
              onclick={(event) => openInvite(name, event.currentTarget)}
            >
              <Icon name="invite" size={18} />
              {language.t.house.inviteTo}
            </button>
          {/if}
        {/snippet}
      </ChatPane>
    {/key}
  {:else if banned}
    {#if ended !== "banned"}
      <div class="nothing" data-testid="banned-from-room">
        <Icon name="ban" size={40} />
        <p><strong>{language.t.ended.banned.title}</strong></p>
      </div>
    {/if}
  {:else if missing && !isShut && !keys.isUnusable(name)}
    {@const noHistory = room?.lasting ? t.keepsNothing : t.temporary}
    <div class="nothing">
      <Icon name={missing === "closed" ? "lock" : missing === "ephemeral" ? "speaker" : "alert"} size={40} />
      <p>
        <strong>{missing === "closed" ? t.closed : missing === "ephemeral" ? noHistory : t.unavailable}</strong>
      </p>
      {#if missing !== "unavailable"}<p>{missing === "closed" ? t.closedHint : t.keepsNothingHint}</p>{/if}
    </div>
  {/if}
</main>

{#if menu && room}<RoomMenu {room} at={{ element: menu }} onclose={() => (menu = undefined)} />{/if}

<style>
  main {
    display: grid;
    grid-template: auto auto minmax(0, 1fr) / minmax(0, 1fr);
    height: 100%;
    min-height: 0;
  }
  .button {
    min-height: 40px;
    margin-right: 6px;
  }
  .first {
    margin: 12px 0 0;
  }
  @container page (max-width: 520px) {
    .button {
      margin-right: 0;
      padding: 0 11px;
    }
    .button span {
      position: absolute;
      width: 1px;
      overflow: hidden;
      clip-path: inset(50%);
    }
  }
  .ended strong {
    display: block;
  }
  .ended {
    margin: 0 max(14px, (100cqw - 830px) / 2) 8px;
    padding: 12px 20px;
    border-radius: 18px;
    background: var(--alarm-wash);
    line-height: 1.4;
  }
  .nothing {
    display: grid;
    align-content: center;
    justify-items: center;
    gap: 6px;
    padding: 24px;
    text-align: center;
    color: var(--ink-soft);
  }
  strong {
    color: var(--ink);
  }
</style>
