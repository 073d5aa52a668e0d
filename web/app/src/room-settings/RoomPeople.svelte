<script lang="ts">
  import type { LastingRoom, RoomPerson, ServerMute } from "@hubbub/client";
  import { onMount } from "svelte";
  import { accessWords } from "../i18n/access-words";
  import ConfirmWithLinks from "../moderation/ConfirmWithLinks.svelte";
  import { useAuthority } from "../state/use-authority";
  import { useConfirm } from "../state/use-confirm";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { useConnection, useHome, usePage, usePeople } from "../state/context";
  import Avatar from "../ui/Avatar.svelte";
  import FormError from "../ui/FormError.svelte";
  import PersonPicker from "../ui/PersonPicker.svelte";
  import Row from "../ui/Row.svelte";
  import { announceReaders } from "../grants/announce";

  /** A room's role assignments, server mutes and bans. */
  let { room }: { room: LastingRoom } = $props();
  const { language } = usePage();
  const connection = useConnection();
  const home = useHome();
  const profiles = usePeople();
  const authority = useAuthority();
  const confirm = useConfirm();
  const t = $derived(language.t.house.room);
  const attempt = new FormRequest(() => language.t.account.problem);
  const mayAssign = $derived(!attempt.busy && connection.may("assign_roles", room.name));

  let people = $state.raw<readonly RoomPerson[]>();
  let mutes = $state.raw<readonly ServerMute[]>([]);
  let withLinks = $state<ConfirmWithLinks>();
  const isMember = ({ role, visitOnly }: RoomPerson) => role !== "banned" && !(visitOnly && room.enter === "invited");
  const members = $derived(people?.filter(isMember) ?? []);
  const banned = $derived(people?.filter(({ role }) => role === "banned") ?? []);

  async function read() {
    const { lastingRooms } = connection.client!;
    [people, mutes] = await Promise.all([lastingRooms.people(room.name), lastingRooms.serverMutes(room.name)]);
  }
  onMount(() => attempt.run(read));

  const set = (user: string, role: RoomPerson["role"] | null) =>
    attempt.run(async () => {
      await announceReaders(connection.client!, room.name);
      await connection.client!.lastingRooms.setRole(room.name, user, role);
      await read();
    });

  const lift = (user: string) =>
    attempt.run(async () => {
      await connection.client!.lastingRooms.liftServerMute(room.name, user);
      await read();
    });

  /** Asks before a role change that revokes access or ends links. */
  async function confirmChange({ user, role }: RoomPerson, next: RoomPerson["role"] | null) {
    const { giveUpHost, leavePrivateRoom, removeMember } = language.t.confirm;
    const losesAccess = next === null && room.enter === "invited";
    if (!losesAccess && role !== "host") return true;
    if (user.id === home.account?.id)
      return home.moderates(room.name) || confirm(losesAccess ? leavePrivateRoom : giveUpHost);
    const name = profiles.label(user);
    const question = losesAccess
      ? { ...removeMember, title: removeMember.title(name) }
      : accessWords(language.locale).demote(name, next && next !== "banned" ? t.roles[next] : t.noRole);
    return withLinks?.ask(question, { users: [user.id], room: room.name, demoted: !losesAccess });
  }

  async function changeRole(person: RoomPerson, select: HTMLSelectElement) {
    const next = select.value === "none" ? null : (select.value as RoomPerson["role"]);
    const changed = (await confirmChange(person, next)) && (await set(person.user.id, next));
    if (!changed) select.value = person.role;
  }
</script>

<p>{accessWords(language.locale)[room.enter === "invited" ? "privateRoles" : "openRoles"]}</p>
<div class="search">
  <PersonPicker
    label={t.add}
    placeholder={t.addHint}
    testid="room-add"
    matchTestid="room-add-person"
    excluded={[...members, ...banned].map(({ user }) => user.id)}
    disabled={!mayAssign}
    onpick={({ id }) => set(id, "speaker")}
  />
</div>
<FormError text={attempt.problem} testid="room-people-problem" />
<ConfirmWithLinks bind:this={withLinks} />

{#if people}
  <ul>
    {#each members as person (person.user.id)}
      {@const { user, role, by, suspended } = person}
      <Row
        title={user}
        line={suspended
          ? t.suspended(by ? profiles.label(by) : "")
          : by && by.id !== user.id
            ? t.by(profiles.label(by))
            : ""}
        data-testid="room-person"
        data-name={user.name}
        data-role={role}
      >
        {#snippet mark()}<Avatar person={user} size="36px" />{/snippet}
        {#snippet tools()}
          {#if suspended && (role !== "host" || home.moderates(room.name))}
            <button
              type="button"
              class="button"
              data-testid="restore-role"
              aria-label={t.restoreName(profiles.label(user))}
              disabled={!mayAssign}
              onclick={() => set(user.id, role)}
            >
              {t.restore}
            </button>
          {/if}
          <select
            class="input"
            aria-label={t.roleOf(profiles.label(user))}
            data-testid="room-role"
            disabled={!mayAssign ||
              person.locked ||
              (user.id !== home.account?.id && !authority.may("moderate", user.id, room.name))}
            value={role}
            onchange={(event) => changeRole(person, event.currentTarget)}
          >
            {#each ["host", "speaker", "listener"] as const as value (value)}<option {value}>
                {t.roles[value]}
              </option>{/each}
            <option value="none">{t.noRole}</option>
          </select>
        {/snippet}
      </Row>
    {:else}
      <li class="none">{t.noPeople}</li>
    {/each}
  </ul>
  {#if mutes.length > 0}
    <h3>{language.t.safety.serverMutes}</h3>
    <ul>
      {#each mutes as { user, time, locked } (user.id)}
        <Row
          {locked}
          title={user}
          line={language.when.ago(time, Date.now())}
          data-testid="room-server-mute"
          data-name={user.name}
        >
          {#snippet mark()}<Avatar person={user} size="36px" />{/snippet}
          {#snippet tools()}
            {#if user.id !== home.account?.id || home.moderates(room.name)}
              <button
                type="button"
                class="button"
                data-testid="lift-server-mute"
                disabled={attempt.busy}
                onclick={() => lift(user.id)}
              >
                {language.t.safety.serverUnmute}
              </button>
            {/if}
          {/snippet}
        </Row>
      {/each}
    </ul>
  {/if}
  {#if banned.length > 0}
    <h3>{t.bans}</h3>
    <ul>
      {#each banned as { user, by, time, locked } (user.id)}
        <Row
          {locked}
          title={user}
          line={[...(by ? [t.by(profiles.label(by))] : []), language.when.ago(time, Date.now())].join(" · ")}
          data-testid="room-ban"
          data-name={user.name}
        >
          {#snippet mark()}<Avatar person={user} size="36px" />{/snippet}
          {#snippet tools()}<button
              type="button"
              class="button"
              data-testid="end-ban"
              disabled={attempt.busy}
              onclick={() => set(user.id, null)}
            >
              {t.endBan}
            </button>{/snippet}
        </Row>
      {/each}
    </ul>
  {/if}
{/if}

<style>
  p,
  .none {
    margin-bottom: 12px;
    color: var(--ink-soft);
    text-wrap: pretty;
  }
  .search {
    margin-bottom: 8px;
  }
  select {
    width: auto;
    max-width: 34vw;
    min-height: 40px;
    padding-block: 0;
  }
  h3 {
    margin-top: 22px;
    font-size: 1.125rem;
  }
</style>
