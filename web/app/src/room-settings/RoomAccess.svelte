<script lang="ts">
  import type { AccessGrant, LastingRoom, RoomAccess, RoomReader } from "@hubbub/client";
  import { onMount } from "svelte";
  import { accessWords } from "../i18n/access-words";
  import ConfirmWithLinks from "../moderation/ConfirmWithLinks.svelte";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { useConnection, useHome, usePage, usePeople } from "../state/context";
  import { useAuthority } from "../state/use-authority";
  import { useConfirm } from "../state/use-confirm";
  import Avatar from "../ui/Avatar.svelte";
  import FormError from "../ui/FormError.svelte";
  import Icon from "../ui/Icon.svelte";
  import Row from "../ui/Row.svelte";
  import { describeReader, titleOfGrant } from "../grants/grant-text";
  import { announceReaders } from "../grants/announce";
  import GrantRow from "./GrantRow.svelte";

  /** Everybody who can read or hear a room and why, and every way in, as the server's policy sees them. */
  let { room }: { room: LastingRoom } = $props();
  const { language, toasts } = usePage();
  const connection = useConnection();
  const home = useHome();
  const people = usePeople();
  const authority = useAuthority();
  const confirm = useConfirm();
  const t = $derived(accessWords(language.locale));
  const words = $derived(language.t.house);
  const attempt = new FormRequest(() => language.t.account.problem);
  const grantsPerPage = 30;
  const order = { guestsLast: true };
  const rooms = $derived(connection.client!.lastingRooms);

  let access = $state.raw<RoomAccess>();
  let withLinks = $state<ConfirmWithLinks>();
  let summary = $state<HTMLElement>();
  let grantsShown = $state(grantsPerPage);

  /** Shows the list as it is after a change. */
  const change = (step?: () => Promise<unknown>) =>
    attempt.run(async () => {
      await step?.();
      access = await rooms.access(room.name, 0, order);
    });
  onMount(change);

  async function act(step: () => Promise<unknown>) {
    await change(step);
    summary?.focus({ preventScroll: true }); // the button that had the focus is gone
  }

  const readMore = (shown: RoomAccess) =>
    attempt.run(async () => {
      const { readers, names, total } = await rooms.access(room.name, shown.readers.length, order);
      const added = readers.filter(({ user }) => !shown.readers.some((known) => known.user.id === user.id));
      access = { ...shown, total, readers: [...shown.readers, ...added], names: { ...shown.names, ...names } };
    });

  function nameOf(id: string | undefined): string | undefined {
    const name = id && access?.names[id];
    return name ? people.label({ id, name }) : undefined;
  }

  const grantOf = (reader: RoomReader) => access?.grants.find(({ id }) => id === reader.grant);

  const why = (reader: RoomReader) =>
    describeReader(reader, language, grantOf(reader), nameOf) +
    (reader.reason === "role" && reader.grant && !grantOf(reader) ? ` · ${t.endedInvite}` : "");

  /** Revokes one grant, or else all invitations. */
  async function revoke(grant?: AccessGrant) {
    const title = grant ? t.revokeTitle(titleOfGrant(grant, language)) : t.revokeTitle(t.allInvites);
    if (!(await confirm({ title, text: grant ? t.gives[grant.kind] : t.revokeAllText, yes: words.end }))) return;
    await act(async () => {
      const { unsaved } = await rooms.revoke(room.name, grant ? { grants: [grant.id] } : { invitations: true });
      if (unsaved) toasts.show(t.unsaved);
    });
  }

  /** Whether taking a user's own role, or putting them out of the room, ends their access. */
  const isRemovable = ({ reason, user, rank, protected: isProtected }: RoomReader) =>
    !isProtected &&
    (reason === "present" ||
      reason === "link" ||
      (reason === "role" && !access?.everyone && (!rank || (rank === "moderator" && room.excludeModerators)))) &&
    user.id !== home.account?.id &&
    authority.may("moderate", user.id, room.name);

  async function remove({ user, reason }: RoomReader) {
    const { removeMember } = language.t.confirm;
    const name = people.label(user);
    if (reason !== "role") {
      if (await confirm(t.disconnect(name))) await act(() => rooms.disconnect(room.name, user.id));
      return;
    }
    const question = { ...removeMember, title: removeMember.title(name) };
    if (await withLinks?.ask(question, { users: [user.id], room: room.name, demoted: false }))
      await act(async () => {
        await announceReaders(connection.client!, room.name);
        await rooms.setRole(room.name, user.id, null);
      });
  }
</script>

{#snippet action(label: string, name: string, testid: string, onclick: () => unknown)}
  <button type="button" class="button quiet" data-testid={testid} aria-label={name} disabled={attempt.busy} {onclick}>
    {label}
  </button>
{/snippet}

<FormError text={attempt.problem} />
<ConfirmWithLinks bind:this={withLinks} />
{#if access}
  {@const shown = access}
  <p class="summary" tabindex="-1" bind:this={summary} data-testid="access-summary" data-everyone={shown.everyone}>
    <Icon name={shown.everyone ? "people" : "lock"} />
    <span>
      {t.summary[shown.everyone ?? (shown.unlisted ? "unlisted" : "listed")]}
      {#if shown.unlisted}<small data-testid="access-unlisted">{t.unlisted}</small>{/if}
      {#if shown.tokens}<small>{t.tokens}</small>{/if}
      {#if shown.webhooks}<small>{t.webhooks}</small>{/if}
      {#if shown.moreGuests}<small>{t.moreGuests}</small>{/if}
    </span>
  </p>

  <div class="heading">
    <h3>{t.ways}</h3>
    {@render action(t.revokeAll, t.revokeAll, "revoke-invitations", () => revoke())}
  </div>
  <ul>
    {#each shown.grants.slice(0, grantsShown) as grant (grant.id)}
      {@const mayRestore = grant.kind !== "sign_up_link" || home.mayManageAccounts}
      <GrantRow
        {grant}
        creator={nameOf(grant.by)}
        busy={attempt.busy}
        onrestore={mayRestore ? () => act(() => rooms.adopt(room.name, [grant.id])) : undefined}
        data-testid="grant"
        data-kind={grant.kind}
      >
        {#snippet actions(label)}
          {@render action(words.end, words.endLink(label), "revoke-grant", () => revoke(grant))}
        {/snippet}
      </GrantRow>
    {:else}
      <li class="none">{t.noWays}</li>
    {/each}
  </ul>
  {#if shown.grants.length > grantsShown}
    <button type="button" class="button" onclick={() => (grantsShown += 3 * grantsPerPage)}>{words.more}</button>
  {/if}

  <div class="heading"><h3>{t.readers(shown.total)}</h3></div>
  {#if shown.incomplete}<FormError text={t.incomplete} testid="access-incomplete" />{/if}
  <ul>
    {#each shown.readers as reader (reader.user.id)}
      {@const { user, reason } = reader}
      {@const grant = reason === "link" ? grantOf(reader) : undefined}
      <Row title={user} line={why(reader)} data-testid="reader" data-name={user.name} data-reason={reason}>
        {#snippet mark()}<Avatar person={user} size="36px" />{/snippet}
        {#snippet tools()}
          {#if grant}
            {@render action(words.end, words.endLink(people.label(user)), "revoke-reader", () => revoke(grant))}
          {:else if isRemovable(reader)}
            {@render action(t.remove, t.removeName(people.label(user)), "remove-reader", () => remove(reader))}
          {/if}
        {/snippet}
      </Row>
    {/each}
  </ul>
  {#if shown.readers.length < shown.total}
    <button type="button" class="button" disabled={attempt.busy} onclick={() => readMore(shown)}>{words.more}</button>
  {/if}
{/if}

<style>
  .summary {
    display: grid;
    grid-template-columns: auto 1fr;
    gap: 12px;
    padding: 14px 16px;
    border-radius: var(--radius);
    background: var(--moss-wash);
    font-weight: 600;
    text-wrap: pretty;
  }
  small,
  .none {
    display: block;
    font-weight: 400;
    color: var(--ink-soft);
  }
  .heading {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    min-height: 44px;
    margin-top: 20px;
  }
  h3 {
    font-size: 1.125rem;
  }
</style>
