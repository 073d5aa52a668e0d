<script lang="ts">
  import { moveWords } from "../i18n/move-words";
  import BroadcastDialog from "../broadcast/BroadcastDialog.svelte";
  import Confirm from "../dialogs/Confirm.svelte";
  import { usePage, useRoomPart } from "../state/context";
  import ContextMenu from "../ui/ContextMenu.svelte";
  import Icon from "../ui/Icon.svelte";
  import MenuItem from "../ui/MenuItem.svelte";
  import ChangeLinkDialog from "./ChangeLinkDialog.svelte";
  import MoveDialog from "./MoveDialog.svelte";

  /** A host's room-wide actions. */
  const { language } = usePage();
  const roomInfo = $derived.by(useRoomPart("roomInfo"));
  const roster = $derived.by(useRoomPart("roster"));
  const hostActions = $derived.by(useRoomPart("hostActions"));
  const t = $derived(language.t);
  let anchor = $state<HTMLElement | null>(null);
  let asking = $state(false);
  let moving = $state(false);
  let broadcasting = $state(false);
  /** Somebody who appears muted may only have a locked phone, and be heard again when they unlock it. */
  const anySpeaker = $derived(roster.people.some(({ id, role }) => role === "speaker" && id !== roster.self.id));

  function lock() {
    void hostActions.lock(!roomInfo.locked);
  }
  function changeLink() {
    anchor?.focus({ preventScroll: true }); // where the dialog returns the focus
    hostActions.link.asking = {};
  }
</script>

<button
  type="button"
  class="icon-button"
  data-testid="host-tools"
  title={t.person.hostTools}
  aria-label={t.person.hostTools}
  aria-haspopup="menu"
  aria-expanded={anchor !== null}
  onclick={(event) => (anchor = anchor ? null : event.currentTarget)}
>
  <Icon name="crown" />
</button>
{#if anchor}
  <ContextMenu at={{ element: anchor }} label={t.person.hostTools} testid="host-menu" onclose={() => (anchor = null)}>
    <MenuItem icon="mute-everyone" testid="mute-everyone" disabled={!anySpeaker} onclick={() => (asking = true)}>
      {t.hall.muteEveryone}
    </MenuItem>
    <MenuItem
      icon="speaker"
      testid="move-everyone"
      disabled={roster.people.length < 2 || roomInfo.key !== undefined}
      onclick={() => (moving = true)}
    >
      {moveWords(language.locale).moveEveryone}
    </MenuItem>
    <MenuItem icon={roomInfo.locked ? "unlock" : "lock"} testid="lock" onclick={lock}>
      {roomInfo.locked ? t.room.unlock : t.room.lock}
    </MenuItem>
    {#if roomInfo.key !== undefined}
      <MenuItem icon="key" testid="change-link" onclick={changeLink}>{t.changeLink.open}</MenuItem>
    {/if}
    {#if !roomInfo.inCall && roomInfo.encryption.state === "off"}<MenuItem
        icon="broadcast"
        testid="broadcast-room"
        onclick={() => (broadcasting = true)}
      >
        {t.broadcast.open}
      </MenuItem>{/if}
  </ContextMenu>
{/if}
{#if moving}<MoveDialog onclose={() => (moving = false)} />{/if}
{#if hostActions.link.asking}
  <ChangeLinkDialog person={hostActions.link.asking.person} onclose={() => (hostActions.link.asking = null)} />
{/if}
{#if broadcasting}<BroadcastDialog onclose={() => (broadcasting = false)} />{/if}
{#if asking}
  <Confirm
    title={t.hall.muteTitle}
    text={t.hall.muteText}
    yes={t.hall.muteEveryone}
    onyes={() => hostActions.muteEveryone()}
    onclose={() => (asking = false)}
  />
{/if}
