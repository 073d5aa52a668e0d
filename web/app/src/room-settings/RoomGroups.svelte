<script lang="ts">
  import type { LastingRoom, Role, RoomGroup, UserGroup } from "@hubbub/client";
  import { onMount } from "svelte";
  import { accessWords } from "../i18n/access-words";
  import ConfirmWithLinks from "../moderation/ConfirmWithLinks.svelte";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { useConnection, usePage } from "../state/context";
  import FormError from "../ui/FormError.svelte";
  import Row from "../ui/Row.svelte";
  import { announceReaders } from "../grants/announce";

  /** The roles of groups in a room. It is empty on a server without groups. */
  let { room }: { room: LastingRoom } = $props();
  const { language } = usePage();
  const connection = useConnection();
  const t = $derived(language.t.groups);
  const words = $derived(language.t.house.room);
  const attempt = new FormRequest(() => language.t.account.problem);
  /** The limit of `access_grants`. */
  const maxUsers = 200;
  let withLinks = $state<ConfirmWithLinks>();
  let groups = $state.raw<readonly UserGroup[]>([]);
  let assigned = $state.raw<readonly RoomGroup[]>([]);
  const roleOf = (group: UserGroup) => assigned.find(({ id }) => id === group.id)?.role ?? "none";

  async function read() {
    const api = connection.client!.groups;
    [groups, assigned] = await Promise.all([api.list(), api.ofRoom(room.name)]);
  }
  onMount(() => attempt.run(read));

  /** Asks before a role change that revokes access or ends links. */
  async function confirmChange(group: UserGroup, role: Role | null) {
    const losesAccess = role === null && room.enter === "invited";
    if (!losesAccess && roleOf(group) !== "host") return true;
    const { demote } = accessWords(language.locale);
    const question = losesAccess
      ? { title: t.revokeTitle(group.name), text: t.revokeText, yes: t.revoke }
      : demote(group.name, role ? words.roles[role] : t.noRole);
    const members = await connection.client!.groups.members(group.id).catch(() => []);
    const users = members.slice(0, maxUsers).map(({ user }) => user.id);
    return withLinks?.ask(question, { users, room: room.name, demoted: true });
  }

  async function change(group: UserGroup, select: HTMLSelectElement) {
    const role = select.value === "none" ? null : (select.value as Role);
    if (await confirmChange(group, role)) {
      await attempt.run(async () => {
        await announceReaders(connection.client!, room.name);
        await connection.client!.groups.setRole(room.name, group.id, role);
        await read();
      });
    }
    select.value = roleOf(group);
  }
</script>

{#if groups.length > 0}
  <h3>{t.title}</h3>
  <FormError text={attempt.problem} />
  <ConfirmWithLinks bind:this={withLinks} />
  <ul>
    {#each groups as group (group.id)}
      <Row title={group.name} line={t.count(group.members)} data-testid="room-group">
        {#snippet tools()}
          <select
            class="input"
            aria-label={words.roleOf(group.name)}
            data-testid="room-group-role"
            value={roleOf(group)}
            onchange={(event) => change(group, event.currentTarget)}
          >
            {#each ["host", "speaker", "listener"] as const as value (value)}<option {value}>
                {words.roles[value]}
              </option>{/each}
            <option value="none">{t.noRole}</option>
          </select>
        {/snippet}
      </Row>
    {/each}
  </ul>
{/if}

<style>
  h3 {
    margin: 20px 0 6px;
    font-size: 1.0625rem;
  }
  select {
    width: auto;
    min-height: 40px;
  }
</style>
