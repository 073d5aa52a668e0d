<script lang="ts">
  import type { RoomLogEntry } from "@hubbub/client";
  import { onMount } from "svelte";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { useConnection, usePage } from "../state/context";
  import FormError from "../ui/FormError.svelte";
  import { changes } from "./changes";

  /** A room's audit log. */
  let { room }: { room: string } = $props();
  const { language } = usePage();
  const connection = useConnection();
  const t = $derived(language.t.house.room);
  const attempt = new FormRequest(() => language.t.account.problem);

  /** Must match the server's page size. */
  const pageSize = 50;
  let entries = $state.raw<readonly RoomLogEntry[]>();
  let more = $state(false);

  const read = () =>
    attempt.run(async () => {
      const next = await connection.client!.lastingRooms.log(room, entries?.at(-1)?.id);
      entries = [...(entries ?? []), ...next];
      more = next.length === pageSize;
    });
  onMount(read);

  /** Describes an action. Unknown ones show the server's identifier. */
  function sentence({ action, by, target, detail }: RoomLogEntry): string {
    const [who, whom] = [by?.name ?? t.somebody, target?.name ?? t.somebody];
    switch (action) {
      case "make":
      case "change":
      case "lock":
      case "unlock":
      case "open_invites":
      case "close_invites":
      case "mute_everyone":
      case "move_everyone":
      case "close":
      case "group_role":
        return t.did[action](who);
      case "mute":
      case "server_mute":
      case "server_unmute":
      case "remove":
      case "ban":
      case "move":
        return t.did[action](who, whom);
      case "role":
        if (detail === "banned") return t.did.ban(who, whom);
        if (detail === "unbanned") return t.did.unban(who, whom);
        return detail === "host" || detail === "speaker" || detail === "listener"
          ? t.did.role(who, whom, t.asRole[detail])
          : t.did.norole(who, whom);
      default:
        return `${who}: ${action}`;
    }
  }

  /** The moderator's reason, or the changed settings. */
  function detailsOf(entry: RoomLogEntry): string[] {
    if (entry.action === "change") return changes(entry, t);
    return entry.action === "role" || !entry.detail ? [] : [entry.detail];
  }
</script>

<FormError text={attempt.problem} />
{#if entries}
  <ol data-testid="room-acts">
    {#each entries as entry (entry.id)}
      <li>
        <div>
          {sentence(entry)}{#each detailsOf(entry) as detail (detail)}<p>{detail}</p>{/each}
        </div>
        <time datetime={new Date(entry.time).toISOString()} title={language.when.exact(entry.time)}>
          {language.when.ago(entry.time, Date.now())}
        </time>
      </li>
    {:else}
      <li>{t.noLog}</li>
    {/each}
  </ol>
  {#if more}<button type="button" class="button" disabled={attempt.busy} onclick={read}>{t.older}</button>{/if}
{/if}

<style>
  li {
    display: flex;
    justify-content: space-between;
    gap: 16px;
    padding: 10px 0;
    overflow-wrap: anywhere;
  }
  li + li {
    border-top: 1px solid var(--line);
  }
  time,
  p {
    color: var(--ink-soft);
  }
  time {
    flex: none;
    font-size: 0.875rem;
  }
</style>
