<script lang="ts">
  import type { User } from "@hubbub/client";
  import type { Snippet } from "svelte";
  import { openBan, openReport, openTimeout, type BanScope } from "../state/app/global-dialogs.svelte";
  import { useConnection, useHome, usePage, usePeople } from "../state/context";
  import { useAuthority } from "../state/use-authority";
  import MenuItem from "./MenuItem.svelte";
  import ModerationGroup from "./ModerationGroup.svelte";

  interface Props {
    person: User;
    /** The room in which the user met them. */
    room: string | undefined;
    /** The kind of ban to preselect. */
    scope: BanScope;
    /** Further items for the moderation group, before Timeout and Ban. */
    moderation?: Snippet | undefined;
    /** Whether the moderation submenu is open. */
    moderating: boolean;
    /** Closes the menu. */
    onclose: () => void;
  }
  /** The end of another user's menu: Block, Report and the moderation group. */
  let { person, room, scope, moderation, moderating = $bindable(), onclose }: Props = $props();
  const page = usePage();
  const connection = useConnection();
  const home = useHome();
  const authority = useAuthority();
  const t = $derived(page.language.t.safety);
  const people = usePeople();
  const hints = $derived(page.language.t.people.hints);
  const mayTimeOut = $derived(authority.mayTimeOut(person.id));
  const blocked = $derived(connection.blockFilter.has(person.id));
  const mayBan = $derived(authority.mayBanFromRoom(person.id, room) || authority.mayBanFromServer(person.id));

  async function toggleBlock() {
    // Closing the menu unsets the props.
    const [id, name, unblocks, question] = [
      person.id,
      people.label(person),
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

{#if connection.userState && !moderating}
  <MenuItem icon="eye-off" testid="person-block" hint={blocked ? undefined : hints.block} onclick={toggleBlock}>
    {blocked ? t.unblock : t.block}
  </MenuItem>
  <MenuItem icon="flag" testid="person-report" onclick={report}>{page.language.t.moderation.report.user}</MenuItem>
{/if}
{#if moderation || mayTimeOut || mayBan || moderating}
  <ModerationGroup bind:open={moderating}>
    {@render moderation?.()}
    {#if mayTimeOut}
      <MenuItem icon="clock" colour="alarm" testid="person-timeout" hint={hints.timeout} onclick={timeOut}>
        {t.timeout}
      </MenuItem>
    {/if}
    {#if mayBan}
      <MenuItem icon="ban" colour="alarm" testid="person-ban" hint={hints.ban} onclick={ban}>
        {page.language.t.person.ban}
      </MenuItem>
    {/if}
  </ModerationGroup>
{/if}
