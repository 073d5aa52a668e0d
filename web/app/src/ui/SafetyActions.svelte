<script lang="ts">
  import type { User } from "@hubbub/client";
  import { openBan, openReport, openTimeout, type BanScope } from "../state/app/global-dialogs.svelte";
  import { useConnection, useHome, usePage } from "../state/context";
  import { useAuthority } from "../state/use-authority";
  import MenuItem from "./MenuItem.svelte";

  interface Props {
    person: User;
    /** The room in which the user met them. */
    room: string | undefined;
    /** The kind of ban to preselect. */
    scope: BanScope;
    /** Closes the menu. */
    onclose: () => void;
  }
  /** The menu items that ban, time out, block or report another user. */
  let { person, room, scope, onclose }: Props = $props();
  const page = usePage();
  const connection = useConnection();
  const home = useHome();
  const authority = useAuthority();
  const t = $derived(page.language.t.safety);
  const blocked = $derived(connection.blockFilter.has(person.id));
  const mayBan = $derived(authority.mayBanFromRoom(person.id, room) || authority.mayBanFromServer(person.id));

  async function toggleBlock() {
    // Closing the menu unsets the props.
    const [{ id, name }, unblocks, question] = [
      person,
      blocked,
      { title: t.blockTitle, text: t.blockText, yes: t.block },
    ];
    onclose();
    if (!unblocks && !(await page.confirmation.ask({ ...question, title: question.title(name) }))) return;
    const state = connection.client?.ownState;
    if (state) await page.attempt(unblocks ? state.unblock(id) : state.block(id));
  }

  function timeOut() {
    const target = person;
    onclose();
    openTimeout(target);
  }

  function ban() {
    const args = [person, room, scope] as const;
    onclose();
    openBan(...args);
  }

  function report() {
    const target = person;
    const conversation = room === undefined ? home.reading : home.ofRoom(room);
    onclose();
    openReport(target, conversation ? { conversation: conversation.id } : {});
  }
</script>

{#if mayBan}
  <MenuItem icon="ban" colour="alarm" testid="person-ban" onclick={ban}>{page.language.t.person.ban}</MenuItem>
{/if}
{#if connection.userState}
  {#if authority.mayTimeOut(person.id)}<MenuItem icon="clock" colour="alarm" testid="person-timeout" onclick={timeOut}>
      {t.timeout}
    </MenuItem>{/if}
  <MenuItem icon="eye-off" testid="person-block" onclick={toggleBlock}>{blocked ? t.unblock : t.block}</MenuItem>
  <MenuItem icon="flag" testid="person-report" onclick={report}>{page.language.t.moderation.report.user}</MenuItem>
{/if}
