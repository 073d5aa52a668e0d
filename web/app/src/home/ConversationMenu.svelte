<script lang="ts">
  import type { Conversation, User } from "@hubbub/client";
  import { accessWords } from "../i18n/access-words";
  import Confirm from "../dialogs/Confirm.svelte";
  import { useConnection, useHome, usePage, usePeople } from "../state/context";
  import { toName } from "../text/display-name";
  import Icon from "../ui/Icon.svelte";
  import MenuItem from "../ui/MenuItem.svelte";
  import Popover from "../ui/Popover.svelte";
  import Avatar from "../ui/Avatar.svelte";
  import Segments from "../ui/Segments.svelte";
  import NewMessage from "./NewMessage.svelte";
  import ReadMenuItem from "./ReadMenuItem.svelte";
  import PersonName from "../ui/PersonName.svelte";

  let { conversation, anchor, onclose }: { conversation: Conversation; anchor: HTMLElement; onclose: () => void } =
    $props();
  const page = usePage();
  const people = usePeople();
  const home = useHome();
  const connection = useConnection();
  const t = $derived(page.language.t.home);
  const group = $derived(conversation.kind === "group");
  let step = $state<"menu" | "add" | "leave" | { remove: User }>("menu");
  const words = $derived(page.language.t.moderation.group);
  const mayRemove = $derived(conversation.owner === home.account?.id && connection.may("remove_from_group_chat"));
  // svelte-ignore state_referenced_locally -- initial value
  let name = $state(conversation.name);

  function change(what: Parameters<NonNullable<typeof connection.client>["conversations"]["change"]>[1]) {
    if (connection.client) void page.attempt(connection.client.conversations.change(conversation.id, what));
  }
  function rename() {
    const next = toName(name);
    if (next !== conversation.name && next !== "") change({ name: next });
  }
  function leave() {
    change({ leave: true, stayOut: true });
    home.back();
  }
</script>

{#if step === "add"}
  <NewMessage
    title={t.addPeople}
    action={t.addPeople}
    ondone={(people) => change({ add: people.map(({ id }) => id), announce: true })}
    hint={accessWords(page.language.locale).addsReaders}
    {onclose}
  />
{:else if step === "leave"}
  {@const leaving = page.language.t.confirm.leaveGroup}
  <Confirm
    title={leaving.title}
    text={conversation.people.some(({ id }) => id !== home.account?.id) ? leaving.text : leaving.textLast}
    yes={leaving.yes}
    onyes={leave}
    {onclose}
  />
{:else if step !== "menu"}
  {@const { id, name } = step.remove}
  <Confirm
    title={words.title(name)}
    text={words.text}
    yes={words.yes}
    onyes={() => change({ remove: [id] })}
    {onclose}
  />
{:else}
  <Popover {anchor} label={t.options} testid="conversation-options" onclose={() => step === "menu" && onclose()}>
    <div class="options">
      <Segments
        legend={t.notify}
        testid="notify"
        bind:value={() => conversation.notify, (notify) => change({ notify })}
        choices={[
          { value: "all", label: t.notifyAll },
          ...(group ? [{ value: "mentions" as const, label: t.notifyMentions }] : []),
          { value: "nothing", label: t.notifyNothing },
        ]}
      />
      {#if conversation.latest}<div class="acts"><ReadMenuItem {conversation} {onclose} /></div>{/if}
      {#if group}
        <form
          class="field"
          onsubmit={(event) => {
            event.preventDefault();
            rename();
            onclose();
          }}
        >
          <label for="group-name">{t.groupName}</label>
          <input
            id="group-name"
            class="input"
            data-testid="group-name"
            bind:value={name}
            onblur={rename}
            maxlength="64"
            autocomplete="off"
          />
        </form>
        <h3>{t.members}</h3>
        <ul>
          {#each conversation.people as person (person.id)}<li>
              <Avatar {person} size="26px" /> <span class="cut"><PersonName {person} /></span>
              {#if person.id === conversation.owner}<span class="badge">{words.owner}</span>
              {:else if mayRemove}
                <button
                  type="button"
                  class="icon-button"
                  data-testid="remove-from-group"
                  title={words.yes}
                  aria-label={words.remove(people.label(person))}
                  onclick={() => (step = { remove: person })}
                >
                  <Icon name="remove" size={18} />
                </button>
              {/if}
            </li>{/each}
        </ul>
        <div class="acts">
          <MenuItem icon="plus" testid="add-people" onclick={() => (step = "add")}>{t.addPeople}</MenuItem>
          <MenuItem icon="leave" testid="leave-group" colour="alarm" onclick={() => (step = "leave")}>
            {t.leaveGroup}
          </MenuItem>
        </div>
      {/if}
    </div>
  </Popover>
{/if}

<style>
  .options {
    display: grid;
    gap: 12px;
  }
  h3 {
    font-family: var(--text);
    font-size: 0.875rem;
    font-weight: 600;
    letter-spacing: 0;
    color: var(--ink-soft);
  }
  ul {
    display: grid;
    gap: 6px;
    max-height: 220px;
    overflow: hidden auto;
  }
  li {
    display: flex;
    align-items: center;
    gap: 10px;
  }
  li .badge,
  li .icon-button {
    flex: none;
    margin-left: auto;
  }
  li .icon-button {
    width: 32px;
    height: 32px;
  }
  .acts {
    margin: 0 -6px;
  }
</style>
