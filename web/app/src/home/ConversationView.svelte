<script lang="ts">
  import type { CallMedia } from "@hubbub/client";
  import { useCalls, useConnection, useHome, usePage, usePeople, useRooms } from "../state/context";
  import { isWithDeletedUser, othersIn } from "../text/others";
  import NotificationPrompt from "../notifications/NotificationPrompt.svelte";
  import Icon from "../ui/Icon.svelte";
  import TopBar from "../ui/TopBar.svelte";
  import PinsButton from "../chat/PinsButton.svelte";
  import type { Chat } from "../state/room/chat.svelte";
  import ChatPane from "./ChatPane.svelte";
  import ConversationMenu from "./ConversationMenu.svelte";
  import AvatarStack from "./AvatarStack.svelte";
  import GroupCallBar from "./GroupCallBar.svelte";
  import PeopleButton from "./PeopleButton.svelte";

  interface Props {
    id: string;
    seq?: number | undefined;
    onback?: (() => void) | undefined;
  }
  /** A direct or group conversation. */
  let { id, seq, onback }: Props = $props();
  const { language } = usePage();
  const home = useHome();
  const connection = useConnection();
  const calls = useCalls();
  const people = usePeople();
  const t = $derived(language.t.home);
  let chat = $state.raw<Chat>();
  const { client } = $derived(connection);
  const conversation = $derived(home.conversations.find((other) => other.id === id));
  const others = $derived(conversation ? othersIn(conversation, home.account?.id ?? "", t.deletedUser) : []);
  const name = $derived(conversation ? home.nameOf(conversation) : "");
  const single = $derived(conversation?.kind === "direct" && !isWithDeletedUser(conversation) ? others[0] : undefined);
  // The list is replaced when it loads.
  const loaded = $derived(home.conversations && client?.conversations.loaded);
  let menu = $state<HTMLElement | null>(null);

  const rooms = useRooms();
  const groupRoom = $derived(conversation?.kind === "group" ? client?.groupCalls?.roomOf(id) : undefined);
  const running = $derived(groupRoom === undefined ? undefined : connection.groupCalls.get(id));
  const mayStart = $derived(groupRoom !== undefined && !running && connection.may("call"));
  const isElsewhere = $derived(running?.people.some((person) => person.id === connection.user?.id) === true);

  async function call(media: CallMedia) {
    if (single) return calls.place(single, media);
    const person = others[0] ?? connection.user;
    if (groupRoom === undefined || !person || !(await rooms.confirmLeaving())) return;
    // The other tab or device may be muted.
    const entry = { camera: media === "video", ...(isElsewhere && { muted: true }) };
    await calls.joinGroup({ room: groupRoom, conversation: id }, person, entry);
  }
</script>

<main data-testid="read-conversation" data-name={name}>
  <div class="head">
    <TopBar title={name} titleTestid="conversation-title">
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
        <span class="faces"><AvatarStack people={others} size={36} /></span>
      {/snippet}
      {#snippet line()}
        {#if conversation?.kind === "group"}<p class="people cut">
            {conversation.name
              ? language.list(conversation.people.map((person) => people.label(person)))
              : language.t.room.people(conversation.people.length)}
          </p>{/if}
      {/snippet}
      {#snippet tools()}
        {#if chat}<PinsButton {chat} />{/if}
        {#if conversation?.kind === "group"}<PeopleButton />{/if}
        {#if single || mayStart}
          <button
            type="button"
            class="icon-button"
            data-testid="conversation-call"
            title={language.t.call.audio}
            aria-label={language.t.call.callName(name)}
            disabled={calls.busy}
            onclick={() => call("audio")}
          >
            <Icon name="phone" />
          </button>
        {/if}
        {#if single ? !people.names.isBot(single.id) : mayStart}
          <button
            type="button"
            class="icon-button"
            data-testid="conversation-call-video"
            title={language.t.call.video}
            aria-label={language.t.call.videoName(name)}
            disabled={calls.busy}
            onclick={() => call("video")}
          >
            <Icon name="video" />
          </button>
        {/if}
        {#if conversation}
          <button
            type="button"
            class="icon-button"
            data-testid="conversation-menu"
            title={t.options}
            aria-label={t.options}
            aria-haspopup="dialog"
            onclick={(event) => (menu = event.currentTarget)}
          >
            <Icon name="more" />
          </button>
        {/if}
      {/snippet}
    </TopBar>
    {#if running}<GroupCallBar call={running} {isElsewhere} onjoin={() => call("audio")} />{/if}
  </div>
  <NotificationPrompt />
  {#if client && conversation}
    {#key `${id} ${connection.generation}`}
      <ChatPane
        {client}
        onchat={(now) => (chat = now)}
        {id}
        {seq}
        people={() => conversation.people}
        placeholder={t.write(name)}
      >
        {#snippet empty()}
          <AvatarStack people={others} size={64} />
          <p>{t.emptyConversation(name)}</p>
        {/snippet}
      </ChatPane>
    {/key}
  {:else if loaded}
    <p class="gone" role="status" data-testid="conversation-gone">{t.conversationGone}</p>
  {/if}
</main>

{#if menu && conversation}<ConversationMenu {conversation} anchor={menu} onclose={() => (menu = null)} />{/if}

<style>
  main {
    display: grid;
    grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
    height: 100%;
    min-height: 0;
  }
  main:has(> :global(aside)) {
    grid-template-rows: auto auto minmax(0, 1fr);
  }
  .head {
    min-width: 0;
  }
  .faces {
    display: contents;
  }
  /* Leave the space to the name. */
  @container page (max-width: 380px) {
    .faces {
      display: none;
    }
  }
  .gone {
    place-self: center;
    padding: 24px;
    text-align: center;
    color: var(--ink-soft);
  }
</style>
