<script lang="ts">
  import { generateRoomKey } from "@hubbub/client";
  import { tick } from "svelte";
  import { useConnection, usePage, usePeople, useRooms } from "../state/context";
  import { linkFragment } from "../text/room-key";
  import { defaultRoom, isSameRoom, pathOfRoom, suggestRoomName, toRoomName } from "../text/room-name";
  import { shareableLink } from "../text/shareable-link";
  import { copy } from "../ui/copy";
  import EncryptionSwitch from "../ui/EncryptionSwitch.svelte";
  import Icon from "../ui/Icon.svelte";
  import Avatar from "../ui/Avatar.svelte";
  import BroadcastNotice from "../broadcast/BroadcastNotice.svelte";
  import RecordingNotice from "../ui/RecordingNotice.svelte";
  import type { PreJoin } from "./pre-join.svelte";
  import { describeParticipants } from "./participants";

  /** Picks an active room, or any room by name. */
  let { preJoin }: { preJoin: PreJoin } = $props();
  const page = usePage();
  const connection = useConnection();
  const people = usePeople();
  const { language, toasts } = page;
  const rooms = useRooms();
  const t = $derived(language.t);
  const group = $props.id();

  const maxShown = 4;
  const maxAvatars = 3;
  let field = $state<HTMLInputElement>();
  /** The user is typing a name, even if it matches a listed room. */
  let typing = $state(false);
  const name = $derived(toRoomName(rooms.name));
  const listed = $derived(preJoin.activeRooms.slice(0, maxShown));
  const chosen = $derived(typing ? undefined : listed.find(({ room }) => isSameRoom(room, name)));
  const inside = $derived(preJoin.selected && preJoin.selected.participants > 0 ? preJoin.selected : undefined);

  function choose(room: string) {
    typing = false;
    preJoin.newKey = undefined;
    rooms.name = room;
  }

  function setEncrypted(encrypted: boolean) {
    page.keys.forget(name);
    preJoin.newKey = encrypted ? generateRoomKey() : undefined;
    // Only an empty room can become encrypted, and the default one must stay open to visitors.
    if (encrypted && (inside || name === defaultRoom)) rooms.name = suggestRoomName();
    typing = true;
  }

  async function suggest() {
    typing = true;
    rooms.name = suggestRoomName();
    await tick();
    field?.select();
  }

  async function copyLink() {
    const { key, selected } = preJoin;
    const path = pathOfRoom(key === undefined ? (selected?.room ?? name) : name) + linkFragment({ key });
    const done = await copy(shareableLink(location.origin + path, connection.home));
    toasts.show(done ? t.lobby.copied : t.lobby.copyFailed);
  }
</script>

{#if listed.length > 0}
  <fieldset class="lines">
    <legend class="label">{t.lobby.rooms}</legend>
    {#each listed as door (door.room)}
      <label>
        <input
          type="radio"
          name={group}
          checked={chosen === door}
          onchange={() => choose(door.room)}
          data-testid="lobby-lively"
          data-room={door.room}
        />
        <span class="words">
          <strong class="cut">{door.title ?? door.room}</strong>
          <span class="cut">{describeParticipants(door, language, (user) => people.label(user))}</span>
          {#if door.recorded}<RecordingNotice testid="lively-recorded" compact />{/if}
          {#if door.broadcast}<BroadcastNotice status={door.broadcast} testid="lively-broadcast" compact />{/if}
        </span>
        <span class="faces" aria-hidden="true">
          {#each door.people.slice(0, maxAvatars) as person (person.id)}
            <Avatar {person} hue={person.hue} size="30px" />
          {/each}
        </span>
      </label>
    {/each}
    <label>
      <input type="radio" name={group} checked={!chosen} onchange={suggest} data-testid="lobby-another" />
      <strong>{t.lobby.anotherRoom}</strong>
    </label>
  </fieldset>
{/if}
{#if !chosen}
  <div class="field">
    <label for="room" class:unseen={listed.length > 0}>{t.lobby.room}</label>
    <div class="room">
      <input
        id="room"
        class="input"
        data-testid="lobby-room"
        data-opens-links
        bind:this={field}
        bind:value={rooms.name}
        oninput={() => (typing = true)}
        placeholder={t.lobby.roomPlaceholder}
        maxlength="80"
        autocomplete="off"
        autocapitalize="off"
        spellcheck="false"
        enterkeyhint="go"
        aria-describedby="room-hint"
        required
      />
      <div class="tools">
        <button
          type="button"
          class="icon-button"
          data-testid="lobby-suggest"
          title={t.lobby.suggest}
          aria-label={t.lobby.suggest}
          onclick={suggest}
        >
          <Icon name="shuffle" size={20} />
        </button>
        <!-- A link is useless where everyone needs their own token. -->
        {#if !page.claims && !preJoin.denial}
          <button
            type="button"
            class="icon-button"
            data-testid="lobby-copy"
            title={t.lobby.copy}
            aria-label={t.lobby.copy}
            onclick={copyLink}
          >
            <Icon name="link" size={20} />
          </button>
        {/if}
      </div>
    </div>
    <p class="hint" id="room-hint" data-testid={inside ? "lobby-inside" : undefined}>
      {inside
        ? describeParticipants(inside, language, (user) => people.label(user))
        : page.claims || preJoin.key !== undefined
          ? ""
          : t.lobby.roomHint}
    </p>
    {#if !preJoin.server?.noEncryptedRooms || preJoin.key !== undefined}
      <EncryptionSwitch bind:checked={() => preJoin.key !== undefined, setEncrypted} />
    {/if}
  </div>
{/if}

<style>
  fieldset label {
    align-items: center;
    min-height: 48px;
    padding: 7px 14px;
  }
  strong {
    font-weight: 600;
  }
  .words {
    flex: 1;
    display: grid;
    min-width: 0;
    line-height: 1.3;
  }
  .words span {
    font-size: 0.875rem;
    color: color-mix(in oklab, var(--ink), var(--ink-soft) 60%);
  }
  .faces {
    display: flex;
    gap: 4px;
  }
  .room {
    position: relative;
  }
  .room .input {
    padding-right: 92px;
  }
  .tools {
    position: absolute;
    inset: 4px 4px 4px auto;
    display: flex;
  }
  .hint {
    min-height: 1.5em;
    font-size: 0.875rem;
    color: var(--ink-soft);
    overflow-wrap: anywhere;
  }
</style>
