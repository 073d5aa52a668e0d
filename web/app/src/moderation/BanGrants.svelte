<script lang="ts">
  import type { AccessGrant, AffectedGrants } from "@hubbub/client";
  import { accessWords } from "../i18n/access-words";
  import GrantChoices from "../grants/GrantChoices.svelte";
  import { useConnection, usePage } from "../state/context";

  interface Props {
    users: readonly string[];
    /** The room that they are banned from, or undefined for the server. */
    room: string | undefined;
    /** The room whose PIN the dialog offers to replace. */
    pinOf?: string | undefined;
    /** They only lose a role, so the links that they know are not listed. */
    demoted?: boolean;
  }
  /** Lists the invites and links that a ban or the loss of a role ends, and those that the users could come back with. */
  let { users, room, pinOf, demoted = false }: Props = $props();
  const { language } = usePage();
  const connection = useConnection();
  const t = $derived(accessWords(language.locale));
  let affected = $state.raw<AffectedGrants>();
  let kept = $state<string[]>([]);
  let revoked = $state<string[]>([]);
  const known = $derived(affected?.known.filter((grant) => grant.kind !== "pin" || grant.room !== pinOf) ?? []);

  /** Changes only with its content, so that an update of the users keeps the choices. */
  const ids = $derived(users.join(" "));

  const read = (): Promise<AffectedGrants> =>
    connection.client!.lastingRooms.affectedGrants({ users: ids.split(" "), ...(room !== undefined && { room }) });

  $effect(() => {
    let current = true;
    [affected, kept, revoked] = [undefined, [], []];
    read().then(
      (found) => current && (affected = found),
      () => {}, // the ban does not depend on it, and the Access page lists them later
    );
    return () => (current = false);
  });

  function byRoom(grants: readonly AccessGrant[], chosen: string[]): [room: string | undefined, ids: string[]][] {
    const all = grants.filter(({ id }) => chosen.includes(id));
    const rooms = all.map((grant) => grant.room).filter((name, i, names) => names.indexOf(name) === i);
    return rooms.map((name) => [name, all.filter((grant) => grant.room === name).map(({ id }) => id)]);
  }

  /** Applies the choices. Call it before the ban, so that what is kept is not interrupted. It can be repeated. */
  export async function apply(): Promise<void> {
    const { accounts, lastingRooms } = connection.client!;
    for (const [name, chosen] of byRoom(affected?.issued ?? [], kept)) await lastingRooms.adopt(name, chosen);
    for (const [name, chosen] of byRoom(known, revoked)) {
      if (name === undefined) for (const id of chosen) await accounts.removeLink(id);
      else await lastingRooms.revoke(name, { grants: chosen });
    }
  }
</script>

<GrantChoices grants={affected?.issued ?? []} {room} hint={demoted ? t.roleIssued : t.banIssued} bind:chosen={kept} />
<GrantChoices
  grants={demoted ? [] : known}
  {room}
  legend={t.alsoRevoke}
  hint={t.banKnown}
  testid="revoke-known"
  bind:chosen={revoked}
/>
