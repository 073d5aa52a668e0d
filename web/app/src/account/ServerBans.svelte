<script lang="ts">
  import type { ServerBan } from "@hubbub/client";
  import { onMount } from "svelte";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { useConnection, usePage, usePeople } from "../state/context";
  import FormError from "../ui/FormError.svelte";
  import Row from "../ui/Row.svelte";

  /** The users without an account who are banned from the server. It appears once there are any. */
  const { language } = usePage();
  const connection = useConnection();
  const people = usePeople();
  const t = $derived(language.t.house);
  const attempt = new FormRequest(() => language.t.account.problem);

  /** Must match the server's page size. */
  const pageSize = 100;
  let bans = $state.raw<readonly ServerBan[]>([]);
  let more = $state(false);

  async function load() {
    const page = await connection.client!.moderator.serverBans(bans.at(-1)?.user);
    [bans, more] = [[...bans, ...page], page.length === pageSize];
  }
  onMount(() => void attempt.run(load));

  async function unban(user: string) {
    if (await attempt.run(() => connection.client!.moderator.unbanFromServer(user)))
      bans = bans.filter((ban) => ban.user !== user);
  }
</script>

{#if bans.length > 0}
  <h3>{language.t.moderation.ban.serverBans}</h3>
  <ul>
    {#each bans as { user, reason, createdAt } (user)}
      {@const name = people.of(user)?.name ?? user}
      <Row
        title={name}
        line={[language.when.ago(createdAt, Date.now()), reason].filter(Boolean).join(" · ")}
        data-testid="server-ban"
        data-name={name}
      >
        {#snippet tools()}
          <button
            type="button"
            class="button"
            data-testid="end-server-ban"
            disabled={attempt.busy}
            onclick={() => unban(user)}
          >
            {t.room.endBan}
          </button>
        {/snippet}
      </Row>
    {/each}
  </ul>
{/if}
{#if more}<button type="button" class="button" onclick={() => attempt.run(load)}>{t.more}</button>{/if}
<FormError text={attempt.problem} />

<style>
  h3 {
    margin-top: 22px;
    font-size: 1rem;
  }
</style>
