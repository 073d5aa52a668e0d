<script lang="ts">
  import Confirm from "../dialogs/Confirm.svelte";
  import type { Question } from "../state/app/confirmation.svelte";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { usePage } from "../state/context";
  import FormError from "../ui/FormError.svelte";
  import BanGrants from "./BanGrants.svelte";

  /** Confirms a change that takes a user's rights, and lets their links be kept. */
  interface Change {
    user: string;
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
    <BanGrants bind:this={links} users={[pending.user]} room={pending.room} demoted={pending.demoted} />
    <FormError text={attempt.problem} />
  </Confirm>
{/if}
