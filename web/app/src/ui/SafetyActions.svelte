<script lang="ts">
  import type { User } from "@hubbub/client";
  import { openTimeout } from "../state/app/global-dialogs.svelte";
  import { useConnection, usePage, usePeople } from "../state/context";
  import MenuItem from "./MenuItem.svelte";

  /** The menu items that block another user or time them out. `onclose` closes the menu. */
  let { person, onclose }: { person: User; onclose: () => void } = $props();
  const page = usePage();
  const connection = useConnection();
  const people = usePeople();
  const t = $derived(page.language.t.safety);
  const blocked = $derived(connection.hasBlocked(person.id));
  const mayTimeOut = $derived(
    connection.client?.grants?.admin === true && (people.of(person.id)?.role ?? "member") === "member",
  );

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
</script>

{#if connection.userState}
  {#if mayTimeOut}<MenuItem icon="clock" colour="alarm" testid="person-timeout" onclick={timeOut}>
      {t.timeout}
    </MenuItem>{/if}
  <MenuItem icon="eye-off" testid="person-block" onclick={toggleBlock}>{blocked ? t.unblock : t.block}</MenuItem>
{/if}
