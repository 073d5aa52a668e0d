<script lang="ts">
  import Confirm from "../dialogs/Confirm.svelte";
  import type { Question } from "../state/app/confirmation.svelte";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { usePage } from "../state/context";
  import FormError from "../ui/FormError.svelte";
  import BanGrants from "./BanGrants.svelte";

  /** Confirms a change that takes users' rights, and lets their links be kept. */
  interface Change {
    users: readonly string[];
    /** Absent for the server. */
    room?: string;
    /** They only lose a role. */
    demoted: boolean;
  }
  const { language } = usePage();
  const attempt = new FormRequest(() => language.t.account.problem);
  let pending = $state.raw<Change & { question: Question; resolve: (confirmed: boolean) => void }>();
  let links = $state<{ apply: () => Promise<void> }>();

  /** Resolves to whether the user confirmed. The links that they keep are then theirs. */
  export function ask(question: Question, change: Change): Promise<boolean> {
    attempt.problem = "";
    return new Promise((resolve) => (pending = { ...change, question, resolve }));
  }

  function answer(confirmed: boolean) {
    pending?.resolve(confirmed);
    pending = undefined;
  }

  async function onyes() {
    if (await attempt.run(async () => links?.apply())) answer(true);
  }
</script>

{#if pending}
  <Confirm {...pending.question} disabled={attempt.busy} {onyes} onclose={() => answer(false)}>
    {#if pending.users.length > 0}
      <BanGrants bind:this={links} users={pending.users} room={pending.room} demoted={pending.demoted} />
    {/if}
    <FormError text={attempt.problem} />
  </Confirm>
{/if}
