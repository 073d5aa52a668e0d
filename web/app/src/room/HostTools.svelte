<script lang="ts">
  import BroadcastDialog from "../broadcast/BroadcastDialog.svelte";
  import Confirm from "../dialogs/Confirm.svelte";
  import { usePage } from "../state/context";
  import type { Session } from "../state/room/session.svelte";
  import Icon from "../ui/Icon.svelte";
  import MenuItem from "../ui/MenuItem.svelte";
  import Popover from "../ui/Popover.svelte";
  import MoveDialog from "./MoveDialog.svelte";

  /** A host's room-wide actions. */
  let { session }: { session: Session } = $props();
  const { language } = usePage();
  const t = $derived(language.t);
  let anchor = $state<HTMLElement | null>(null);
  let asking = $state(false);
  let moving = $state(false);
  let broadcasting = $state(false);
  /** Whether "mute everyone" would mute anyone. */
  const anyUnmuted = $derived(session.people.some(({ id, muted, role }) => !muted && role === "speaker" && id !== session.self.id));

  function lock() {
    void session.lock(!session.locked);
    anchor = null;
  }
  function move() {
    moving = true;
    anchor = null;
  }
  function broadcast() {
    broadcasting = true;
    anchor = null;
  }
  function ask() {
    asking = true;
    anchor = null;
  }
</script>

<button type="button" class="icon-button" data-testid="host-tools" title={t.person.hostTools} aria-label={t.person.hostTools} aria-haspopup="dialog" aria-expanded={anchor !== null} onclick={(event) => (anchor = anchor ? null : event.currentTarget)}>
  <Icon name="crown" />
</button>
{#if anchor}
  <Popover {anchor} label={t.person.hostTools} testid="host-menu" onclose={() => (anchor = null)}>
    <MenuItem icon="mute-everyone" testid="mute-everyone" disabled={!anyUnmuted} onclick={ask}>{t.hall.muteEveryone}</MenuItem>
    <MenuItem icon="door" testid="move-everyone" disabled={session.people.length < 2 || session.key !== undefined} onclick={move}>{t.moves.moveEveryone}</MenuItem>
    <MenuItem icon={session.locked ? "unlock" : "lock"} testid="lock" onclick={lock}>{session.locked ? t.room.unlock : t.room.lock}</MenuItem>
    {#if !session.inCall && session.encryption.state === "off"}<MenuItem icon="broadcast" testid="broadcast-room" onclick={broadcast}>{t.broadcast.open}</MenuItem>{/if}
  </Popover>
{/if}
{#if moving}<MoveDialog {session} onclose={() => (moving = false)} />{/if}
{#if broadcasting}<BroadcastDialog {session} onclose={() => (broadcasting = false)} />{/if}
{#if asking}
  <Confirm title={t.hall.muteTitle} text={t.hall.muteText} yes={t.hall.muteEveryone} onyes={() => session.muteEveryone()} onclose={() => (asking = false)} />
{/if}
